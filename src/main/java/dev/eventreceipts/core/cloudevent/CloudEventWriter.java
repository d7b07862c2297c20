package dev.eventreceipts.core.cloudevent;

import io.cloudevents.CloudEvent;
import io.cloudevents.core.builder.CloudEventBuilder;
import io.cloudevents.http.HttpMessageFactory;
import io.cloudevents.http.impl.HttpMessageWriter;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Serializes events with the CloudEvents SDK. Reading the result gives the same event with the same
 * {@linkplain Ids#contentId id}.
 */
public final class CloudEventWriter {

    public static final String MEDIA_TYPE = "application/cloudevents+json";

    private CloudEventWriter() {}

    /** The event as one line of JSON, without a line break at the end. */
    public static byte[] toJson(ValidEvent event) {
        return toDelivery(event, null).body();
    }

    /** A delivery that carries the event in structured mode. */
    public static Delivery toDelivery(ValidEvent event, @Nullable String producer) {
        return toDelivery(event, producer, !event.json().isMissingNode());
    }

    private static Delivery toDelivery(ValidEvent event, @Nullable String producer, boolean isDataJson) {
        CloudEvent written = withTimeAsText(event, UnaryOperator.identity()).build();
        return write(producer, writer -> writer.writeStructured(written, new JsonEventFormat(isDataJson)));
    }

    /**
     * Like {@link #toDelivery}, but {@link CloudEventReader} can always read the result. Data that is just within the
     * JSON limits for depth and length may exceed them once it is nested in the event's envelope. Such data is written
     * in Base64.
     */
    public static Delivery toReadableDelivery(ValidEvent event, @Nullable String producer) {
        Delivery delivery = toDelivery(event, producer);
        boolean isReadable = StrictJson.parseCloudEvent(delivery.body()) != null;
        return (isReadable ? delivery : toDelivery(event, producer, false)).withRecord(null, event.recordKey());
    }

    /**
     * Whether binary mode cannot carry an event with this {@code datacontenttype}. A reader would take the message for
     * a structured one, so an envelope in the data could forge any attribute (section 3 of the HTTP and Kafka
     * bindings).
     */
    public static boolean needsStructuredMode(@Nullable String datacontenttype) {
        return datacontenttype != null && CloudEventReader.isEventFormat(datacontenttype);
    }

    /**
     * A request that carries the event in binary mode, its data as received. Check {@link #needsStructuredMode} first.
     */
    public static Delivery toBinaryDelivery(ValidEvent event) {
        return write(null, writer -> writer.writeBinary(toHttpEvent(event)));
    }

    /** Like {@link #toBinaryDelivery}, but without the percent-encoding that only HTTP needs. */
    public static Delivery toUnencodedDelivery(ValidEvent event) {
        return write(null, writer -> writer.writeBinary(forBinaryMode(event, UnaryOperator.identity())));
    }

    /**
     * The event for the SDK's writers of binary mode over HTTP. Its attributes are percent-encoded already, because the
     * SDK omits that (HTTP binding 1.0.2 section 3.1.3.2).
     */
    public static CloudEvent toHttpEvent(ValidEvent event) {
        return forBinaryMode(event, Header::encodeValue);
    }

    /** The event as the CloudEvents SDK's type, with the time of {@link ValidEvent#parseTime}. */
    public static CloudEvent toSdkEvent(ValidEvent event) {
        return withoutTime(event, UnaryOperator.identity())
                .withTime(event.parseTime())
                .build();
    }

    private static Delivery write(@Nullable String producer, Consumer<HttpMessageWriter> mode) {
        List<Header> headers = new ArrayList<>();
        AtomicReference<byte[]> body = new AtomicReference<>();
        mode.accept(HttpMessageFactory.createWriter((name, value) -> headers.add(new Header(name, value)), body::set));
        return new Delivery(producer, headers, Objects.requireNonNull(body.get()));
    }

    /** Missing data becomes empty, because the SDK's message converter fails on an event without data. */
    private static CloudEvent forBinaryMode(ValidEvent event, UnaryOperator<String> encode) {
        CloudEventBuilder builder = withTimeAsText(event, encode);
        if (event.datacontenttype() == null && !event.json().isMissingNode()) {
            builder.withDataContentType("application/json");
        }
        return (event.data() == null ? builder.withData(new byte[0]) : builder).build();
    }

    /**
     * Creates an SDK builder that keeps the event's {@code time} exactly as it was received. The time is passed as an
     * extension, because the SDK would reformat the standard attribute.
     */
    private static CloudEventBuilder withTimeAsText(ValidEvent event, UnaryOperator<String> encode) {
        CloudEventBuilder builder = withoutTime(event, encode);
        return event.time() == null ? builder : builder.withExtension("time", event.time());
    }

    private static CloudEventBuilder withoutTime(ValidEvent event, UnaryOperator<String> encode) {
        CloudEventBuilder builder = CloudEventBuilder.v1()
                .withId(encode.apply(event.id()))
                .withSource(URI.create(encode.apply(event.source())))
                .withType(encode.apply(event.type()))
                .withSubject(event.subject() == null ? null : encode.apply(event.subject()))
                .withDataContentType(event.datacontenttype());
        if (event.dataschema() != null) {
            builder.withDataSchema(URI.create(encode.apply(event.dataschema())));
        }

        event.extensions().forEach((name, value) -> {
            switch (value) {
                case Integer number -> builder.withExtension(name, number);
                case Boolean flag -> builder.withExtension(name, flag);
                default -> builder.withExtension(name, encode.apply(value.toString()));
            }
        });
        return event.data() == null ? builder : builder.withData(event.data());
    }
}
