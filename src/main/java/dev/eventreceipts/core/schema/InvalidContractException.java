package dev.eventreceipts.core.schema;

/** A contract is wrong. The message is one line: where, what is wrong, and what is allowed. */
public class InvalidContractException extends RuntimeException {

    private final String location;
    private final String problem;

    /**
     * @param location where the error is: a JSON Pointer into the contract or, once they are known, the file, line and
     *     column
     * @param problem what is wrong and what is allowed
     */
    public InvalidContractException(String location, String problem) {
        super(location + ": " + problem);
        this.location = location;
        this.problem = problem;
    }

    public String location() {
        return location;
    }

    /** What is wrong and what is allowed, without the location. */
    public String problem() {
        return problem;
    }
}
