package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.support.database.DatabaseUnavailableException;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import io.swagger.v3.oas.annotations.Hidden;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;

/**
 * Answers 503 if a delivery is not known to be committed. The problem type in the response distinguishes an overload
 * from an unavailable database.
 */
@Hidden
@ControllerAdvice(basePackageClasses = DeliveryController.class)
@Order(Ordered.HIGHEST_PRECEDENCE)
class UnavailableDatabaseAdvice {

    @ExceptionHandler
    ResponseEntity<ProblemDetail> askToSendAgain(DatabaseUnavailableException failure, HttpServletRequest request) {
        var problem = new ProblemException(
                failure.isOverloaded() ? ProblemType.OVERLOADED : ProblemType.LEDGER_UNAVAILABLE,
                EventCheckController.isCheck(request)
                        ? "The active contracts cannot be loaded. Repeat the check."
                        : "The delivery may be recorded or not. Send it again.");
        return ResponseEntity.status(problem.getStatusCode())
                .headers(problem.getHeaders())
                .contentType(MediaType.APPLICATION_PROBLEM_JSON)
                .body(problem.getBody());
    }
}
