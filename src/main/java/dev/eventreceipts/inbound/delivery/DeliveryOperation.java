package dev.eventreceipts.inbound.delivery;

import static io.swagger.v3.oas.annotations.enums.ParameterIn.HEADER;

import dev.eventreceipts.inbound.delivery.DeliveryResponseFactory.BatchResponse;
import dev.eventreceipts.inbound.delivery.DeliveryResponseFactory.Recorded;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.headers.Header;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.ExampleObject;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.parameters.RequestBody;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.security.SecurityRequirement;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The OpenAPI description of {@code POST /events}. The method takes the raw request, so springdoc cannot derive it. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Operation(
        summary = "Delivers an event, or a batch of events",
        description =
                "Send the event as JSON (structured mode), several events as a JSON array (batched mode), or the data"
                        + " as the body and the attributes as headers (binary mode). 2xx and 4xx are final; after 503 or 429,"
                        + " send the same event again.",
        security = @SecurityRequirement(name = "producer"))
@Parameter(in = HEADER, name = "ce-specversion", schema = @Schema(type = "string", allowableValues = "1.0"))
@Parameter(in = HEADER, name = "ce-id", schema = @Schema(type = "string"), example = "evt-104")
@Parameter(in = HEADER, name = "ce-source", schema = @Schema(type = "string"), example = "urn:checkout:orders")
@Parameter(in = HEADER, name = "ce-type", schema = @Schema(type = "string"), example = DeliveryOperation.TYPE)
@Parameter(in = HEADER, name = "ce-subject", schema = @Schema(type = "string"), example = "order-104")
@RequestBody(
        required = true,
        content = {
            @Content(mediaType = "application/cloudevents+json", examples = @ExampleObject(DeliveryOperation.EVENT)),
            @Content(
                    mediaType = "application/cloudevents-batch+json",
                    examples = @ExampleObject("[" + DeliveryOperation.EVENT + "]")),
            @Content(mediaType = "application/json", examples = @ExampleObject(DeliveryOperation.DATA))
        })
@ApiResponse(
        responseCode = "201",
        description = "First delivery: recorded",
        headers = @Header(name = "Location", description = "the receipt", schema = @Schema(type = "string")),
        content = @Content(schema = @Schema(implementation = Recorded.class)))
@ApiResponse(
        responseCode = "200",
        description = "Duplicate, a batch without rejections, or a stored rejection with acknowledge-rejected",
        content = @Content(schema = @Schema(oneOf = {Recorded.class, BatchResponse.class})))
@ApiResponse(
        responseCode = "207",
        description = "Batch with rejections",
        content = @Content(schema = @Schema(implementation = BatchResponse.class)))
@ApiResponse(responseCode = "400", description = "The event is invalid")
@ApiResponse(responseCode = "401", description = "Credentials are missing or wrong")
@ApiResponse(responseCode = "403", description = "The producer may not use this source")
@ApiResponse(responseCode = "409", description = "Another event has this source and id")
@ApiResponse(responseCode = "413", description = "The event is too large")
@ApiResponse(responseCode = "415", description = "The media type or encoding is not supported")
@ApiResponse(responseCode = "422", description = "No contract accepts the event")
@ApiResponse(responseCode = "429", description = "The rate limit is exceeded: retry later")
@ApiResponse(responseCode = "503", description = "The database is unavailable or overloaded: retry later")
@interface DeliveryOperation {

    String TYPE = "com.example.order.status.changed";
    String DATA = """
            {"schemaVersion": 1, "orderId": "order-104", "status": "paid"}""";

    String EVENT = """
            {"specversion": "1.0", "id": "evt-104", "source": "urn:checkout:orders",\
             "type": "com.example.order.status.changed", "subject": "order-104", "data":""" + DATA + "}";
}
