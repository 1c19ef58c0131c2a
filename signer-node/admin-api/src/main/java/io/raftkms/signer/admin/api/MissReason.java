package io.raftkms.signer.admin.api;

import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The observation from which a {@link MissCause} follows. The words are final, because they are stored. */
@NullMarked
public enum MissReason {
    NODE_DOWN(MissCause.NODE, "the node accepted no signer"),
    SYNCING(MissCause.NODE, "the node was syncing"),
    DID_NOT_ASK(MissCause.NODE, "the node did not ask"),
    ASKED_LATE(MissCause.NODE, "the node asked late"),
    SIGNATURE_UNUSED(MissCause.NODE, "the node stopped before it used its signature"),
    RELAY_SILENT(MissCause.RELAY, "no member heard the relay"),
    DELAYED(MissCause.RELAY, "the network was slow"),
    NO_LEADER(MissCause.CLUSTER, "the cluster had no leader"),
    MEMBER_SILENT(MissCause.CLUSTER, "the node waited for a member that did not respond"),
    SLOW(MissCause.CLUSTER, "the cluster answered too slowly"),
    SLOW_REPLICATION(MissCause.CLUSTER, "the leader waited for the other members"),
    SLOW_DISK(MissCause.CLUSTER, "a disk was slow"),
    SLOW_KEY(MissCause.CLUSTER, "the key's device or the holders of its shares were slow"),
    REFUSED(MissCause.CLUSTER, "the cluster refused to sign"),
    SIGNED_IN_TIME(MissCause.NOT_INCLUDED, "the cluster signed in time"),
    OTHERS_MISSED(MissCause.NOT_INCLUDED, "other validators missed the block too, so there is nothing to repair"),
    LEFT_OUT(MissCause.NOT_INCLUDED, "the next proposer often leaves votes out, so there is nothing to repair"),
    TAKEOVER(MissCause.TAKEOVER, "the cluster was taking over from the old signer, which costs a few blocks"),
    /** Takes the cause for which the node had to wait. */
    CATCHING_UP(MissCause.UNKNOWN, "the node was catching up after waiting for its signer"),
    NODE_UNREACHABLE(MissCause.UNKNOWN, "either the node or the network to it did not respond"),
    NODE_OR_NETWORK(MissCause.UNKNOWN, "either the node or its connection to the members was slow"),
    NOT_OBSERVED(MissCause.UNKNOWN, "the members that answered had not observed enough"),
    NOT_READ(MissCause.UNKNOWN, "no member has a record of these blocks");

    private final MissCause cause;
    private final String text;

    MissReason(MissCause cause, String text) {
        this.cause = cause;
        this.text = text;
    }

    public MissCause cause() {
        return cause;
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** A word of a later release stands for itself. */
    static String textOf(String word) {
        return Stream.of(values())
                .filter(reason -> reason.word().equals(word))
                .map(reason -> reason.text)
                .findFirst()
                .orElse(word);
    }
}
