package io.raftkms.consensus.rule;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.Objects;

/** The decisions of {@link DoubleSignRule}. */
public sealed interface Decision {
    /** The mark advances to this reservation: its bytes may be signed. */
    record Reserve(Reservation reservation) implements Decision {
        public Reserve {
            Objects.requireNonNull(reservation, "reservation");
        }
    }

    /**
     * Bytes that were reserved earlier answer this request.
     *
     * @param signBytes the reserved bytes; the reply contains their timestamp
     */
    record Reuse(HeightRoundStep at, ByteString signBytes) implements Decision {
        public Reuse {
            Objects.requireNonNull(at, "at");
            Objects.requireNonNull(signBytes, "signBytes");
        }
    }

    /**
     * Nothing may be signed.
     *
     * @param last the mark, or {@link HeightRoundStep#ZERO} if the key is not enrolled. For a regression, the position
     *     of the highest open guess, if there is one
     */
    record Refuse(RefusalReason reason, HeightRoundStep last) implements Decision {
        public Refuse {
            Objects.requireNonNull(reason, "reason");
            Objects.requireNonNull(last, "last");
        }
    }
}
