package io.raftkms.consensus.reach;

import org.jspecify.annotations.NullMarked;

/** How far a connection to a member's port got. The names appear in JSON: never change them. */
@NullMarked
public enum ConnectionStage {
    UNRESOLVED("the host name does not resolve"),
    NO_ROUTE("the network reports that the host is unreachable"),
    SILENT("the connection attempt gets no reply"),
    REFUSED("connection refused"),
    /** Accepted, and closed before a certificate was presented. */
    CLOSED("the port accepts the connection and closes it before the TLS handshake"),
    /** Accepted, but not even a small packet gets a reply. */
    STALLED("the port accepts the connection but does not respond"),
    LARGE_PACKETS_LOST("the port answers small packets, but the connection stalls on large packets"),
    OTHER_PROGRAM("the program on that port is not a raftkms member"),
    OTHER_CLUSTER("a member of another cluster answers"),
    /** The certificate names this cluster, but its CA is not trusted. */
    OTHER_CA("its certificate is from another CA"),
    OTHER_MEMBER("another member answers"),
    OTHER_ADDRESS("its certificate is not valid for that address"),
    EXPIRED("its certificate has expired"),
    NOT_YET_VALID("its certificate is not valid yet"),
    REVOKED("its certificate is revoked"),
    /** A member with a valid certificate of this cluster has refused the caller's certificate. */
    CERTIFICATE_REFUSED("it refuses the caller's certificate"),
    /** The connection works, but a call has failed. */
    NOT_READY("TLS works, but calls fail"),
    CONNECTED("TLS works");

    private final String seen;

    ConnectionStage(String seen) {
        this.seen = seen;
    }

    String seen() {
        return seen;
    }

    /** Whether a port that nobody has opened looks like this, either directly or behind a proxy. */
    public boolean looksClosed() {
        return switch (this) {
            case REFUSED, CLOSED -> true;
            case UNRESOLVED,
                    NO_ROUTE,
                    SILENT,
                    STALLED,
                    LARGE_PACKETS_LOST,
                    OTHER_PROGRAM,
                    OTHER_CLUSTER,
                    OTHER_CA,
                    OTHER_MEMBER,
                    OTHER_ADDRESS,
                    EXPIRED,
                    NOT_YET_VALID,
                    REVOKED,
                    CERTIFICATE_REFUSED,
                    NOT_READY,
                    CONNECTED -> false;
        };
    }

    /** Whether a stopped member looks like this. In the other stages, starting the member cannot be the cure. */
    boolean fitsStoppedMember() {
        return switch (this) {
            case NO_ROUTE, SILENT, REFUSED, CLOSED -> true;
            case UNRESOLVED,
                    STALLED,
                    LARGE_PACKETS_LOST,
                    OTHER_PROGRAM,
                    OTHER_CLUSTER,
                    OTHER_CA,
                    OTHER_MEMBER,
                    OTHER_ADDRESS,
                    EXPIRED,
                    NOT_YET_VALID,
                    REVOKED,
                    CERTIFICATE_REFUSED,
                    NOT_READY,
                    CONNECTED -> false;
        };
    }

    /** Whether a lack of processor time at either end looks like this. These stages are all time-outs. */
    boolean fitsStarvedHost() {
        return switch (this) {
            case SILENT, STALLED, LARGE_PACKETS_LOST, NOT_READY -> true;
            case UNRESOLVED,
                    NO_ROUTE,
                    REFUSED,
                    CLOSED,
                    OTHER_PROGRAM,
                    OTHER_CLUSTER,
                    OTHER_CA,
                    OTHER_MEMBER,
                    OTHER_ADDRESS,
                    EXPIRED,
                    NOT_YET_VALID,
                    REVOKED,
                    CERTIFICATE_REFUSED,
                    CONNECTED -> false;
        };
    }

    /** Whether the process on the port has shown that it runs, and that it is a member of this cluster. */
    boolean showsRunningMember() {
        return switch (this) {
            case OTHER_ADDRESS, EXPIRED, NOT_YET_VALID, REVOKED, CERTIFICATE_REFUSED, NOT_READY, CONNECTED -> true;
            case UNRESOLVED,
                    NO_ROUTE,
                    SILENT,
                    REFUSED,
                    CLOSED,
                    STALLED,
                    LARGE_PACKETS_LOST,
                    OTHER_PROGRAM,
                    OTHER_CLUSTER,
                    OTHER_CA,
                    OTHER_MEMBER -> false;
        };
    }
}
