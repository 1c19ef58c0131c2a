package io.raftkms.consensus.message;

/** What the operator does in a {@link Remedy}. The names appear in JSON: never change them. */
public enum RemedyAction {
    RUN("run"),
    START_NODE("start the node"),
    RESTART_NODE("restart the node"),
    UNJAIL("unjail the validator"),
    START_RELAY("start the relay"),
    START_MEMBER("start the member"),
    RESTART_MEMBER("restart the member"),
    STOP_OTHER_SIGNER("stop the other signer");

    private final String words;

    RemedyAction(String words) {
        this.words = words;
    }

    String words() {
        return words;
    }
}
