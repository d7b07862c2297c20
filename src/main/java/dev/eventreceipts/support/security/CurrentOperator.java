package dev.eventreceipts.support.security;

import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.security.authentication.AnonymousAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextHolder;

/** Identifies the operator who has sent the current request. */
public final class CurrentOperator {

    private static final int MAX_LENGTH = 200;

    private CurrentOperator() {}

    /** The name of the operator who is logged in; null if no credentials are configured. */
    public static @Nullable String currentName() {
        Authentication authentication = SecurityContextHolder.getContext().getAuthentication();
        return authentication == null || authentication instanceof AnonymousAuthenticationToken
                ? null
                : authentication.getName();
    }

    /** Whether the current request has the role {@code admin}. */
    public static boolean isAdmin() {
        return Role.ADMIN.isGrantedTo(SecurityContextHolder.getContext().getAuthentication());
    }

    /**
     * The name for the audit log: the operator who is logged in, or {@code anonymous} if no credentials are configured.
     */
    public static String auditName() {
        return Objects.requireNonNullElse(currentName(), "anonymous");
    }

    /**
     * Like {@link #auditName}, for a request that may name an operator. That name is used if nobody is logged in.
     *
     * @param operator the name in the request; null if it has none
     * @throws ProblemException with 400 if the request names somebody other than the operator who is logged in
     */
    public static String actingAs(@Nullable String operator) {
        String current = currentName();
        if (operator == null) {
            return auditName();
        }
        ProblemType.INVALID_PARAMETER.throwIf(
                current != null && !current.equals(operator),
                "Leave operator out: it is the operator who is logged in.");
        ProblemType.INVALID_PARAMETER.throwIf(
                operator.isBlank() || operator.length() > MAX_LENGTH || !operator.matches("\\P{Cc}+"),
                "operator must be a name of up to " + MAX_LENGTH + " printable characters.");
        return operator;
    }
}
