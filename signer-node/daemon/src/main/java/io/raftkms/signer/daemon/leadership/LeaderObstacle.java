package io.raftkms.signer.daemon.leadership;

/** What can speak against a member as leader. */
public enum LeaderObstacle {
    KEYS("another member can sign with more of the enrolled keys"),
    DISK_SPACE("its disk is almost full"),
    DISK_SPEED("fsync on its disk is too slow"),
    NOT_CALLED("another voter cannot reach its peer port"),
    NO_FILES("it cannot create files in its data directory"),
    DRAINED("it is drained"),
    CONFIGURED("never_leader is set in its configuration"),
    WITNESS("it is a witness");

    final String text;

    LeaderObstacle(String text) {
        this.text = text;
    }
}
