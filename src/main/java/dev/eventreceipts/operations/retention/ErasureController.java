package dev.eventreceipts.operations.retention;

import dev.eventreceipts.Erasure;
import dev.eventreceipts.support.query.Page;
import dev.eventreceipts.support.security.CurrentOperator;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.headers.Header;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import java.net.URI;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

@RestController
class ErasureController {

    private final ErasureService erasures;

    ErasureController(ErasureService erasures) {
        this.erasures = erasures;
    }

    /**
     * Either {@code subject}, or {@code source} and {@code id}, or {@code text}.
     *
     * @param subject erases the events with exactly this subject
     * @param source with {@code subject} or {@code text}, limits the erasure to this source
     * @param id with {@code source}, erases the data of this one event
     * @param text erases the events that contain this text of 4 to 1,000 characters, in any case
     * @param operator not needed if the operator is logged in
     */
    record ErasureRequest(
            @Nullable String subject,
            @Nullable String source,
            @Nullable String id,
            @Nullable String text,
            @Nullable String operator,
            @Nullable String reason) {

        Erasure.Scope toScope() {
            return ErasureService.toScope(subject, source, id, text);
        }

        /** Hides the personal data, because Spring logs request bodies at the level DEBUG. */
        @Override
        public String toString() {
            return "ErasureRequest";
        }
    }

    @Operation(summary = "Counts what an erasure would remove, and changes nothing")
    @PostMapping("/erasures/preview")
    ErasureView.Preview previewErasure(@RequestBody ErasureRequest request) {
        return erasures.preview(request.toScope());
    }

    @Operation(summary = "Erases personal data in the background; requires a reason")
    @ApiResponse(
            responseCode = "202",
            description = "Started",
            headers = @Header(name = "Location", description = "the erasure", schema = @Schema(type = "string")))
    @PostMapping("/erasures")
    ResponseEntity<ErasureView> startErasure(@RequestBody ErasureRequest request) {
        Erasure.Scope scope = request.toScope();
        if (request.reason == null || request.reason.isBlank()) {
            throw new ProblemException(ProblemType.INVALID_PARAMETER, "reason is required.");
        }
        ErasureView started =
                getErasure(erasures.start(scope, CurrentOperator.actingAs(request.operator), request.reason));
        return ResponseEntity.accepted().location(URI.create(started.href())).body(started);
    }

    @Operation(summary = "The latest fifty erasures, newest first")
    @GetMapping("/erasures")
    Page<ErasureView> listErasures() {
        return new Page<>(erasures.findLatest(), null);
    }

    @Operation(summary = "An erasure and its progress")
    @GetMapping("/erasures/{id}")
    ErasureView getErasure(@PathVariable UUID id) {
        return erasures.find(id).orElseThrow(() -> ProblemException.notFound("erasure"));
    }

    @Operation(summary = "Cancels an erasure after its current step")
    @PostMapping("/erasures/{id}/cancel")
    ErasureView cancelErasure(@PathVariable UUID id) {
        return erasures.cancel(id, CurrentOperator.auditName());
    }
}
