package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.cloudevent.Fingerprint;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractYaml;
import dev.eventreceipts.core.contract.Contracts;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A contract with its text, as a {@link ContractSource} declares it or a {@link Revision} stores it.
 *
 * @param text the contract in YAML, with its author's comments
 * @param origin where it is declared, such as the path of a file
 * @param isListener whether a method declares it, which is then the origin
 * @param hash of the contract and its schemas, but not of a file's comments. Instances compare contracts by it
 */
public record Declaration(ConsumerContract contract, String text, String origin, boolean isListener, String hash) {

    /** The origin of the contract that the program uses until others are configured. */
    static final String SAMPLE = "the sample";

    /** What log and console say about a listener that {@link #readsBody}. */
    public static final String BODY_WARNING = "The method reads the body itself, and the receiver's check does not"
            + " cover that. Before you accept another version, make sure that the method's own code can read it.";

    /** A comment is stored with the revision, so instances that lack the listener's code know it too. */
    private static final String READS_BODY = "# The method reads the body itself.\n";

    public Declaration(ConsumerContract contract, String text, String origin, boolean isListener) {
        this(contract, text, origin, isListener, hash(contract, isListener ? text : ContractYaml.toJson(text)));
    }

    /** The declaration of a consumer that is not a listener. */
    Declaration(ConsumerContract contract, String text, String origin) {
        this(contract, text, origin, false);
    }

    /** The declaration of a listener. */
    public static Declaration ofListener(ConsumerContract contract, String method, boolean readsBody) {
        return new Declaration(contract, (readsBody ? READS_BODY : "") + contract.toYaml(), method, true);
    }

    /** Whether this listener gets the whole body, so that its contract does not say what it needs. */
    public boolean readsBody() {
        return isListener && text.startsWith(READS_BODY);
    }

    static Contracts toContracts(Collection<Declaration> declarations) {
        Set<String> bodyReaders = declarations.stream()
                .filter(Declaration::readsBody)
                .map(declaration -> declaration.contract().id())
                .collect(Collectors.toSet());
        return new Contracts(declarations.stream().map(Declaration::contract).toList(), bodyReaders);
    }

    private static String hash(ConsumerContract contract, String text) {
        String all =
                contract.toYaml() + text + String.join("", contract.schemas().values());
        return Fingerprint.sha256(all.getBytes(StandardCharsets.UTF_8));
    }
}
