package dev.eventreceipts;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method of a Spring bean as a consumer of webhooks, CloudEvents and Kafka records.
 *
 * <pre>{@code
 * record Invoice(String id, String customer, long amountPaid, @Nullable String number) {}
 *
 * @WebhookListener(id = "book-invoices", from = "stripe", type = "invoice.paid", versions = "*")
 * void book(Invoice invoice) {
 *     books.add(invoice.id(), invoice.amountPaid());
 * }
 * }</pre>
 *
 * <p><b>Your application's Jackson 3 reads the event, without coercion. If it cannot, the event is rejected and
 * stored.</b> The parameter may be a record, a JavaBean or any other class that Jackson can read. A record's components
 * are required unless they are {@code Optional} or have JSpecify's {@code @Nullable}. A rejected event is replayed
 * after a corrected listener has been deployed. Use {@link At} to specify where a component is found.
 *
 * <p>A Lombok class or a Kotlin data class works too. An event must mention each property of a JavaBean that has a
 * field, unless that is transient, an {@code Optional}, has a runtime annotation named {@code Nullable}, or has an
 * initial value other than 0, false or null, or {@code @JsonInclude(NON_DEFAULT)} applies to it. A null is a value,
 * except for a primitive, a key or a compared value. If the class marks some properties with {@code @NotNull},
 * {@code @NotBlank}, {@code @NotEmpty} or {@code @JsonProperty(required = true)}, only those and the primitive ones are
 * required, and must not be null. These rules apply if the class's package begins with the same two parts as that of
 * your {@code @SpringBootApplication} or of the listener, or with the same three after a shared beginning such as
 * {@code io.github} or {@code uk.co}. {@code @JsonProperty(required = true)} counts in any class, and despite an
 * initial value, unless the property is nullable.
 *
 * <p>An optional number needs a wrapper type, as in {@code @Nullable Integer}. If an optional field is absent or null,
 * but an unread member beside it has a value and differs only in case, {@code _} or {@code -}, the event is rejected,
 * because that member is probably the field under another spelling. For names such as .NET's {@code OrderId}, annotate
 * each record with {@code @JsonNaming(UpperCamelCaseStrategy.class)}. Do not set
 * {@code accept-case-insensitive-properties} instead, because the receiver's keys and its comparison of retries ignore
 * that setting.
 *
 * <p><b>Methods with the same {@link #id} are one consumer</b>, with one receipt for each event and one ordering key.
 * Add a method for each further schema version or event type:
 *
 * <pre>{@code
 * @WebhookListener(id = "stock", type = "com.acme.counted")
 * void on(Counted counted) { ... }
 *
 * @WebhookListener(id = "stock", type = "com.acme.counted", versions = "2")
 * void on(CountedV2 counted) { ... }
 * }</pre>
 *
 * <p>These methods must differ in {@link #type} or {@link #versions}, so that no event matches two of them, and each
 * has its own {@link #dataschema} and {@link #when}. All other attributes must be equal, and so must the isolation and
 * the timeout of {@code @Transactional}. If {@link #key} or {@link #orderBy} names a component, each record must have
 * it. Otherwise startup fails.
 *
 * <p>In addition to the parameter that Jackson reads, or instead of it, the method may declare parameters for the
 * {@link Receipt}, the {@link io.cloudevents.CloudEvent}, and the whole body as a
 * {@link tools.jackson.databind.JsonNode}, which needs JSON, or a {@code String}. The receiver cannot check what the
 * method reads from the body.
 *
 * <p>A listener for Stripe may also take stripe-java's {@code Event}, or the class of the event's object. An event that
 * the SDK cannot read is then rejected and stored, and is replayed after the SDK has been upgraded.
 *
 * <p>The method runs in the transaction that marks the event as delivered, so its changes to the application's database
 * happen exactly once. Any exception rolls that transaction back. The event is then retried, unless the exception is a
 * {@link NonRetryableEventException} or is listed in {@link #noRetryFor}. Each event has a transaction of its own,
 * unless the method takes {@linkplain #batchSize lists}.
 *
 * <p>Spring's caches follow that transaction if you use the cache annotations, or call {@code CacheManager.getCache} in
 * it. Puts and evictions happen at once. Evictions are repeated when the transaction ends, and a rollback also evicts
 * what the method has put.
 *
 * <p>A method that calls a slow system can opt out with {@code @Transactional(propagation = NOT_SUPPORTED)}. It then
 * runs without a transaction, and the event is marked as delivered afterwards, so <b>it is handled at least once</b>.
 * That annotation must be on each method of the listener, not on the class, and excludes {@link #batchSize}. Wrap the
 * method's own statements in a {@code TransactionTemplate}, because a pool without auto-commit would discard them. If
 * the event must wait, throw {@link RetryLaterException} or {@link RateLimitedException}.
 *
 * <p>All string attributes may contain <code>${…}</code> placeholders and <code>#{…}</code> expressions. Bean
 * Validation's constraints on the parameter's class are part of the contract. Startup fails if the method has an
 * annotation that breaks exactly-once, such as {@code @Async} or {@code @Retryable}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface WebhookListener {

    /**
     * The consumer's id. Receipts and pending events are stored under this id, so do not change it when you rename the
     * method. Startup fails if the method of an active consumer gets another id. It also fails if a new id gets the
     * events of a listener whose class is gone, unless that one is paused or named in
     * {@code event-receipts.removed-listeners}.
     *
     * @return up to 200 letters, digits and the characters {@code @._-}; no contract file may have the same id
     */
    String id();

    /**
     * The producers whose events the listener subscribes to.
     *
     * @return names from {@code event-receipts.producers}; required if several are configured, unless the listener
     *     takes only the events about incidents
     */
    String[] from() default {};

    /**
     * The event types that the listener subscribes to.
     *
     * @return exact types, or prefixes that end in {@code *}
     */
    String[] type();

    /**
     * The schema versions that the listener accepts. Required for a provider that sends its API version, unless the
     * method takes a class of stripe-java: then the default is what the SDK can read.
     *
     * @return numbers, names, or patterns such as {@code 2026-*} and {@code *}; empty for version 1. An event that
     *     names no version is version 1, unless a method declares its {@link #dataschema}
     */
    String[] versions() default {};

    /**
     * The {@code dataschema} of the method's only version, for a producer that announces a change with a new URI
     * (CloudEvents 1.0.2, "dataschema"). An event that names no version goes to the method that declares its
     * {@code dataschema}:
     *
     * <pre>{@code
     * @WebhookListener(id = "book", type = "paid", dataschema = "https://shop.example/paid/1")
     * void book(PaidInCents paid) { ... }
     *
     * @WebhookListener(id = "book", type = "paid", versions = "2", dataschema = "https://shop.example/paid/2")
     * void book(PaidInEuros paid) { ... }
     * }</pre>
     *
     * <p>An event of this version with another {@code dataschema} is rejected and stored, and one without any is
     * accepted. The URI is only compared, and never fetched. With a URI, startup fails if {@link #versions} has several
     * entries or a pattern.
     *
     * <p>An event with an undeclared {@code dataschema} is rejected, unless it names its version. If the producer's
     * URIs do not identify versions, write {@code *}.
     *
     * <p>If the event's type names a version, as in {@code storage.object.v1.finalized}, an undeclared URI is not
     * treated as an unknown version.
     *
     * @return an absolute URI, or {@code *} for any; empty to declare none
     */
    String dataschema() default "";

    /**
     * Conditions that an event must meet, such as {@code /livemode=true} or {@code subject?!=test-*}. Each condition
     * compares the value at a JSON Pointer in the body, or an attribute, with a string. If any condition is not met,
     * the event is recorded as filtered and the method is not called. An event whose version the listener does not
     * accept is rejected before any condition is tested.
     *
     * <p>A comparison needs its value. If the value is absent, an object or a list, the event is rejected and stored,
     * unless another condition filters it. A {@code ?} before the operator says that the producer may omit the value,
     * which then counts as null: {@code /metadata/app?=shop} filters such an event, and {@code /coupon?!=FREE} lets it
     * pass. {@code =*} and {@code !=*} only test whether a value is present. A null filters the event, unless it is a
     * required top-level component of the method's record: that needs a {@code ?} too, or the event is rejected.
     *
     * <p>Typical values that need a {@code ?} are the keys of Stripe's {@code metadata} and
     * {@code previous_attributes}, and GitHub's {@code /workflow_run/conclusion}, which is null until the run has
     * completed. Protobuf's JSON omits defaults such as false and 0, so compare with another value, as in
     * {@code /test?!=true}.
     *
     * <p>A number counts by its value, so {@code 1.50} equals {@code 1.5}. Everything below a null or beyond the end of
     * a list counts as null. An object or an empty list counts as absent.
     *
     * <p>A condition cannot search a list. Comparing a list that has items rejects the event even with a {@code ?}, and
     * a pointer cannot have the step {@code *}. Test the items in the method instead.
     *
     * <p>If the pointer is one of those of a top-level component of the method's record, the condition sees that
     * component's JSON value, wherever it was found. An optional component does not replace the {@code ?}.
     *
     * <p>Startup fails for a condition that cannot work, such as {@code /amount>=100} or {@code /status='paid'}. It
     * also fails if the method for one version of a type has conditions and another has none. Write {@code id=*} for a
     * version that wants all events.
     *
     * @return the conditions; empty to filter nothing
     */
    String[] when() default {};

    /**
     * The ordering key. Events with the same source and key are handled one at a time. For Kafka records with the key
     * {@code partitionkey} and {@link EventOrder#STRICT}, the source does not count. A key may have several parts, as
     * in {@code key = {"orderId", "status"}}. Two events then have the same key only if all parts are equal.
     *
     * <p>The key {@code subject} is the event's attribute. Startup fails if the record has a component of that name
     * too, so rename that component, as in {@code @JsonProperty("subject") String title}.
     *
     * @return for each part, the name of a record component, {@code subject}, or the name of an extension; empty for no
     *     ordering
     */
    String[] key() default {};

    /**
     * Whether equal {@linkplain #key keys} of different sources are one key, as when two producers report on the same
     * parcel. Only {@link EventOrder#STRICT} and {@link EventOrder#ONE_AT_A_TIME} allow that.
     *
     * @return {@code all} for one key across all sources; {@code source} for separate keys
     */
    String keyScope() default "source";

    /**
     * The order in which events with the same {@link #key} are handled.
     *
     * @return the ordering mode; any mode but the default requires a key
     */
    EventOrder order() default EventOrder.ONE_AT_A_TIME;

    /**
     * A sequence number, such as a revision, by which events with the same {@link #key} are ordered instead of by their
     * time. Cannot be combined with {@link EventOrder#STRICT} or {@link EventOrder#ONCE}. Declare a numeric timestamp
     * as a {@code long}, because any type but an integer fails startup.
     *
     * @return the name of an integer component of the record, or {@code sequence} for that CloudEvents extension; empty
     *     to order by time
     */
    String orderBy() default "";

    /**
     * The time limit for one transaction. After it, the transaction is rolled back, and the event is retried. A call
     * without a transaction is interrupted but may still finish, so its {@link #key} waits for one more timeout.
     *
     * @return a duration from 100 ms to one day in Spring Boot's format, such as {@code 30s} or {@code 2m}
     */
    String timeout() default "10s";

    /**
     * How many transactions of this listener each instance runs at the same time. Each holds a database connection, and
     * all listeners together use less than half of the application's pool. With several listeners, each leaves one of
     * those connections to the others, so a pool of ten allows three. Only a listener with {@code NOT_SUPPORTED} and an
     * explicit value may exceed that share.
     *
     * @return a number from 1 to 1000; empty for up to 4, or for 1 with a {@link #batchSize}, because concurrent
     *     batches can deadlock
     */
    String concurrency() default "";

    /**
     * The most events that the method gets in one call. Each parameter must then be a {@link java.util.List}, with one
     * element for each event, in the same order:
     *
     * <pre>{@code
     * @WebhookListener(id = "payments", type = "invoice.paid", batchSize = "100")
     * void book(List<Payment> payments, List<Receipt> receipts) { ... }
     * }</pre>
     *
     * <p>The method is called once for each transaction, with the events that are waiting; it never waits for a batch
     * to fill. A batch has at most one event for each {@link #key}. If the call fails, its events are repeated in lists
     * of one, so that a bad event fails alone.
     *
     * <p>If the listener has several methods, each gets the list of its own events, in the same transaction. Startup
     * fails if the size exceeds 1 and the application has an {@link EventInterceptor}.
     *
     * @return a number from 1 to 200; empty for one call per event, in which a {@code List} parameter is the event's
     *     data
     */
    String batchSize() default "";

    /**
     * Exceptions that fail an event permanently, as a {@link NonRetryableEventException} does. Subclasses count too,
     * and so does an exception that is the cause of another one. So list only your own classes:
     * {@code IllegalArgumentException} would also match the cause of a DNS failure. A timeout of the transaction, a
     * deadlock and a database outage are always retried.
     *
     * @return the classes of the exceptions; empty to retry after all others
     */
    Class<? extends Throwable>[] noRetryFor() default {};

    /**
     * Makes an event failed if the method throws or times out, and this many attempts have then failed. An attempt that
     * ends in a {@link RetryLaterException} does not count. One that was lost in a crash counts, but never makes the
     * event failed.
     *
     * <p>Each start and each stop of an instance retries the failing events at once, and so costs each of them an
     * attempt. Allow for that if you deploy often.
     *
     * @return a number from 1 to 1000000; empty for no limit
     */
    String maxAttempts() default "";

    /**
     * How long an event waits after the method has thrown an exception or timed out. For example, <code>
     * {"10s", "1m", "1h"}</code> waits ten seconds after the first failure, a minute after the second, and an hour
     * after each further one. Each delay varies by up to a fifth, so that events that have failed together are not
     * retried together.
     *
     * <p>An attempt that was lost in a crash, or that got no database connection, is followed by the default delay. A
     * restart, and resuming a paused listener, retry the events at once. An incident opens when an event has been
     * failing for 15 seconds, so with a longer first delay, a single failure opens one.
     *
     * @return durations from one second to one day in Spring Boot's format; empty for 1s, 5s, 30s, 2m, 10m, 30m and 1h
     */
    String[] backoff() default {};

    /**
     * The version of what the listener writes. Raise it when a fix changes the listener's results. Each event remembers
     * the version that has handled it, so that an operator can resend exactly the events of the faulty code.
     *
     * <p>Startup fails if a listener changes its {@link #key} in the mode {@link EventOrder#ONCE}, or leaves that mode,
     * without a higher version.
     *
     * <p>A higher version runs no event again by itself. The manual's page "Change a listener" has the steps.
     *
     * @return a number from 1 to 999999999
     * @see Receipt#resultVersion
     */
    String resultVersion() default "1";
}
