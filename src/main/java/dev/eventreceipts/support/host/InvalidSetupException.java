package dev.eventreceipts.support.host;

/**
 * Fails startup because of something that a person must correct, such as a setting. Spring Boot prints the problem and
 * the fix without a stack trace. Neither may contain a secret.
 */
public final class InvalidSetupException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String problem;
    private final String fix;

    public InvalidSetupException(String problem, String fix) {
        super(problem + "\n" + fix);
        this.problem = problem;
        this.fix = fix;
    }

    /** Creates the exception with a generic fix. Use it if the problem's description already says what is allowed. */
    public InvalidSetupException(String problem) {
        this(problem, "Correct the configuration, and restart the application.");
    }

    public String problem() {
        return problem;
    }

    public String fix() {
        return fix;
    }
}
