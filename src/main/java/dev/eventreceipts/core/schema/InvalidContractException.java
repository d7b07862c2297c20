package dev.eventreceipts.core.schema;

/** A contract is wrong. The message is one line: where, what is wrong, and what is allowed. */
public class InvalidContractException extends RuntimeException {

    private final String place;
    private final String problem;

    /**
     * @param place where the error is: a JSON Pointer into the contract or, once they are known, the file, line and
     *     column
     * @param problem what is wrong and what is allowed
     */
    public InvalidContractException(String place, String problem) {
        super(place + ": " + problem);
        this.place = place;
        this.problem = problem;
    }

    public String place() {
        return place;
    }

    /** What is wrong and what is allowed, without the place. */
    public String problem() {
        return problem;
    }
}
