package io.raftkms.protocol.files;

/**
 * The kinds of files that this package reads, each with its size limit and whether messages may quote its content.
 */
public enum FileKind {
    /** CometBFT's key file. The largest key type (ML-DSA-65) needs about 9 KiB. */
    PRIV_VALIDATOR_KEY("priv_validator_key.json", 16 * 1024, true),
    SOFTSIGN_KEY("softsign key file", 4 * 1024, true),
    /** A consensus key file whose form is not known yet. */
    CONSENSUS_KEY("consensus key file", 16 * 1024, true),
    IDENTITY_KEY("identity key file", 4 * 1024, true),
    ENCRYPTED_KEY("encrypted key file", 16 * 1024, true),
    KEY_SHARE("share file", 16 * 1024, true),
    HORCRUX_SHARD("Horcrux shard", 16 * 1024, true),
    PASSPHRASE("passphrase file", 1024, true),
    /** The JSON key file of a Google service account. */
    SERVICE_ACCOUNT_KEY("service account key file", 16 * 1024, true),
    /** The private key of a certificate, in PEM. */
    TLS_KEY("TLS key file", 16 * 1024, true),
    /** JSON with a public key. It may hold a private key by mistake. */
    PUBLIC_KEY("public key", 64 * 1024, true),
    PRIV_VALIDATOR_STATE("priv_validator_state.json", 64 * 1024, false),
    HORCRUX_STATE("Horcrux state file", 64 * 1024, false),
    TMKMS_STATE("tmkms state file", 64 * 1024, false),
    /** A state file that may come from any of the supported programs. */
    STATE("state file", 64 * 1024, false);

    private final String title;
    private final int maxBytes;
    private final boolean secret;

    FileKind(String title, int maxBytes, boolean secret) {
        this.title = title;
        this.maxBytes = maxBytes;
        this.secret = secret;
    }

    /** Longer content is refused before it is parsed. */
    public int maxBytes() {
        return maxBytes;
    }

    void check(byte[] content) throws FileFormatException {
        if (content.length > maxBytes) {
            throw new FileFormatException(
                    this, FileProblem.TOO_LARGE, "", content.length + " bytes", "at most " + maxBytes + " bytes");
        }
        if (content.length == 0) {
            throw new FileFormatException(this, FileProblem.MALFORMED, "", "an empty file", "a file with content");
        }
    }

    /** True if the file holds a secret: messages may then name fields and sizes, but never quote contents. */
    public boolean secret() {
        return secret;
    }

    /** The name that operators use. */
    @Override
    public String toString() {
        return title;
    }
}
