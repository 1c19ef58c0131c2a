package io.raftkms.protocol.noise;

/** The peer authenticated with an identity other than the pinned identity. It has learned nothing about this end. */
public final class WrongPeerException extends NoiseException {
    private static final long serialVersionUID = 1;

    private final transient PeerId proved;

    WrongPeerException(PeerId proved) {
        super("the peer is " + proved + ", which is not the pinned peer");
        this.proved = proved;
    }

    public PeerId proved() {
        return proved;
    }
}
