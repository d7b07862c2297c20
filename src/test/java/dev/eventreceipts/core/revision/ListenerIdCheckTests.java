package dev.eventreceipts.core.revision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractYaml;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each case lists the active listeners and those of a new release, as {@code id=method+method}. */
class ListenerIdCheckTests {

    @ParameterizedTest
    @CsvSource({
        "a changed id,                      a=book,        b=book",
        "swapped ids,                       a=book b=mail, a=mail b=book",
        "the id of a removed listener,      a=book b=mail, a=mail",
        "a new id on the former method,     a=book,        a=mail b=book",
        "a method that leaves its listener, a=on+two,      a=on b=two",
        "merged listeners,                  a=on b=two,    a=on+two",
        "a changed id among overloads,      a=on b=on,     a=on c=on",
    })
    void methodMustKeepItsId(String change, String active, String declared) {
        assertThatExceptionOfType(InvalidSetupException.class)
                .as(change)
                .isThrownBy(() -> ListenerIdCheck.compare(parse(declared), parse(active)));
    }

    @ParameterizedTest
    @CsvSource({
        "a renamed method,                  a=book,        a=bookInvoice",
        "a new listener,                    a=book,        a=book b=mail",
        "a replaced listener,               a=book,        b=mail",
        "a second method,                   a=on,          a=on+two",
        "a removed method,                  a=on+two,      a=two",
        "a new overload,                    a=on,          a=on b=on",
        "a removed overload,                a=on b=on,     a=on",
        "methods that become overloads,     a=on b=mail,   a=on b=on",
        "an overload that gets its own name, a=on b=on,    a=on b=mail",
    })
    void otherChangesAreAllowed(String change, String active, String declared) {
        assertThatNoException().as(change).isThrownBy(() -> ListenerIdCheck.compare(parse(declared), parse(active)));
    }

    @ParameterizedTest
    @CsvSource({
        "a renamed class and id,                 com.acme.Gone,    invoice.paid, shop,  '',  true",
        "a listener behind a profile,            java.lang.String, invoice.paid, shop,  '',  false",
        "a listener of another type,             com.acme.Gone,    invoice.sent, shop,  '',  false",
        "a listener of another producer,         com.acme.Gone,    invoice.paid, other, '',  false",
        "'a moved, paused or removed listener',  com.acme.Gone,    invoice.paid, shop,  old, false",
    })
    void newIdMustNotReplaceAListenerWhoseClassIsGone(
            String change, String oldClass, String type, String producer, String accountedFor, boolean isRefused) {
        var old = new Revision(
                "old",
                1,
                Instant.EPOCH,
                "{ id: old, from: [%s], types: [%s] }".formatted(producer, type),
                new Revision.Source("hash", oldClass + ".book", true, null),
                "added",
                null);
        ConsumerContract added = ContractYaml.readRejectingAll("{ id: new, from: [shop], types: [invoice.paid] }");

        assertThat(catchThrowable(() -> ListenerIdCheck.checkNotRenamed(added, old, Set.of(accountedFor), null))
                        != null)
                .as(change)
                .isEqualTo(isRefused);
    }

    private static Map<String, String> parse(String listeners) {
        return Stream.of(listeners.split(" "))
                .collect(Collectors.toMap(
                        each -> each.substring(0, 1), each -> each.substring(2).replace("+", ", ")));
    }
}
