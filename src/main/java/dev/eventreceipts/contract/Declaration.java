package dev.eventreceipts.contract;

import dev.eventreceipts.cloudevent.Fingerprint;
import java.nio.charset.StandardCharsets;

/**
 * A contract as its {@link ContractSource} declares it.
 *
 * @param text the contract in YAML, with its author's comments
 * @param origin where it is declared, for people: the path of a file, for example
 * @param isListener whether a method declares it, which is then the origin
 */
public record Declaration(ConsumerContract contract, String text, String origin, boolean isListener) {

    /** The origin of the contract that the program has until it gets others. */
    static final String SAMPLE = "the sample";

    /** The declaration of a consumer that is no listener. */
    public Declaration(ConsumerContract contract, String text, String origin) {
        this(contract, text, origin, false);
    }

    /** A hash that changes with the contract and with its text, so that an editor notices the changes of others. */
    public String revision() {
        return Fingerprint.sha256((contract.toYaml() + text).getBytes(StandardCharsets.UTF_8));
    }
}
