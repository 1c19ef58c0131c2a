package io.raftkms.signer.service.leadership;

/** What can speak against a member as leader. */
public enum Handicap {
    KEYS("another member signs with more of the enrolled keys"),
    DISK_SPACE("its disk has hardly any space left"),
    DISK_SPEED("its disk forces the log too slowly"),
    NOT_CALLED("another voter cannot call it"),
    NO_FILES("it can create no files in its data directory"),
    DRAINED("it is drained"),
    CONFIGURED("its configuration says never_leader"),
    WITNESS("it is a witness");

    final String text;

    Handicap(String text) {
        this.text = text;
    }
}
