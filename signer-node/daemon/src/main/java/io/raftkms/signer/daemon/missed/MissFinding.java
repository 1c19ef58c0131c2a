package io.raftkms.signer.daemon.missed;

import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.MissCause;
import io.raftkms.signer.admin.api.MissReason;
import io.raftkms.signer.admin.api.Observations.Asked;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Why one signature was missed. The fields are those of a {@link Miss}. */
@NullMarked
record MissFinding(
        MissCause cause,
        MissReason reason,
        @Nullable String code,
        @Nullable String part) {
    static MissFinding of(MissReason reason) {
        return new MissFinding(reason.cause(), reason, null, null);
    }

    MissFinding withCode(@Nullable String why) {
        return new MissFinding(cause, reason, Asked.WAITING.equals(why) ? null : why, part);
    }

    MissFinding in(@Nullable String slowPart) {
        return new MissFinding(cause, reason, code, slowPart);
    }
}
