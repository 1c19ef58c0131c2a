package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.protocol.files.IdentityKeyText;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.operator.host.Environment;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;

/** The paths of files in a member's home, and how those are written that every home has. */
public final class HomeLayout {
    public static final String CONFIGURATION = "raftkms.toml";
    public static final String DATA = "data";
    public static final String SECRETS = "secrets";
    public static final String TLS = "tls";
    public static final String CA = "tls/ca.pem";
    public static final String CERTIFICATE = "tls/member.pem";
    public static final String CERTIFICATE_KEY = "tls/member.key";
    /** Identity key for encrypted connections to validator nodes, under the name that tmkms uses. */
    public static final String CONNECTION_KEY = "secrets/kms-identity.key";

    /** The configuration file of the packaged service, for printed commands that run on another host. */
    public static final String PACKAGED_CONFIGURATION = Environment.PACKAGED_HOME + "/" + CONFIGURATION;

    /** Stands for a configuration file in the commands of JSON output. Scripts replace this placeholder. */
    public static final String ANY_CONFIGURATION = "HOME/" + CONFIGURATION;

    /** The usual port of a member's HTTP server. */
    static final int HTTP_PORT = 26_680;

    private HomeLayout() {}

    /** The path that tmkms uses for the consensus key of a chain. */
    static String consensusKey(String chainId) {
        return "secrets/" + chainId + "-consensus.key";
    }

    /** The path of a member's share of the consensus key of a chain. */
    static String share(String chainId) {
        return "secrets/" + chainId + "-consensus.share";
    }

    /** @param authorities PEM of all CA certificates that the member trusts */
    static void writeTls(Path home, String authorities, Credential member) throws IOException {
        NewFiles.createDirectory(home.resolve(TLS));
        NewFiles.writeReadable(home.resolve(CA), authorities);
        NewFiles.writeReadable(home.resolve(CERTIFICATE), member.certificatePem());
        NewFiles.writeKey(home.resolve(CERTIFICATE_KEY), member.keyPem());
    }

    /** Creates the identity key for a member's encrypted connections to validator nodes. */
    static void writeConnectionKey(Path file, SecureRandom random) throws IOException {
        try (SecretSeed seed = SecretSeed.random(random)) {
            NewFiles.writeKey(file, IdentityKeyText.encode(seed));
        }
    }

    /** Written last: once it exists, the home belongs to a member. */
    static void writeIdentity(Path home, Identity identity) throws IOException {
        DataDirectory data = new DataDirectory(home.resolve(DATA));
        data.create();
        identity.create(data);
    }
}
