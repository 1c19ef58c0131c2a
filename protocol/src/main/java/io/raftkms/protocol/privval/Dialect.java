package io.raftkms.protocol.privval;

/**
 * How validator nodes of one version line read replies. A signer sends the same reply to all of them; a simulated
 * validator node reads replies in one dialect.
 */
public enum Dialect {
    /** v0.34 and v0.37. */
    V0_34("v0.34", false, false, Dialect.OLD_MAX_REPLY_BYTES),
    /** v0.38 and v0.39. */
    V0_38("v0.38", true, false, Dialect.OLD_MAX_REPLY_BYTES),
    /** v0.40: the same messages as v0.38, with a larger size limit. */
    V0_40("v0.40", true, false, RequestLimits.MAX_MESSAGE_BYTES),
    /** v1.0. */
    V1("v1", true, true, Dialect.OLD_MAX_REPLY_BYTES);

    /** {@code maxRemoteSignerMsgSize} of CometBFT before v0.40. The length prefix does not count. */
    static final int OLD_MAX_REPLY_BYTES = 10_240;

    private final String wireName;
    private final boolean readsExtensionSignatures;
    private final boolean readsKeyByName;
    private final int maxReplyBytes;

    Dialect(String wireName, boolean readsExtensionSignatures, boolean readsKeyByName, int maxReplyBytes) {
        this.wireName = wireName;
        this.readsExtensionSignatures = readsExtensionSignatures;
        this.readsKeyByName = readsKeyByName;
        this.maxReplyBytes = maxReplyBytes;
    }

    /** True if these nodes support vote extensions. */
    public boolean readsExtensionSignatures() {
        return readsExtensionSignatures;
    }

    /** True if these nodes read the public key from fields 3 and 4 of the response instead of field 1. */
    public boolean readsKeyByName() {
        return readsKeyByName;
    }

    /** The longest reply body that these nodes accept. */
    public int maxReplyBytes() {
        return maxReplyBytes;
    }

    /** The version, for example {@code v0.38}. */
    @Override
    public String toString() {
        return wireName;
    }
}
