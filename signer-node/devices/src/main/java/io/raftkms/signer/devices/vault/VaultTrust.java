package io.raftkms.signer.devices.vault;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.storage.SavedFile;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.signer.config.KeySettings.VaultSettings;
import io.raftkms.signer.io.ClientTls;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * How a server and this member identify themselves to each other, from PEM files.
 *
 * @param authorities the server's certificate must be issued by one of them; none for the CAs of this host
 * @param chain the certificate of this member and those above it; none if the server asks for none
 * @param key of the first certificate of the chain
 */
record VaultTrust(List<X509Certificate> authorities, List<X509Certificate> chain, Optional<PrivateKey> key) {
    /** Far more than a few certificates, which have some thousand bytes. */
    private static final int MAX_BYTES = 256 * 1024;

    private static final char[] NO_PASSWORD = {};

    static VaultTrust read(VaultSettings settings, SecretFile secrets) throws KeyUnusableException {
        List<X509Certificate> authorities =
                settings.ca().isPresent() ? certificates("ca", settings.ca().get()) : List.of();
        if (settings.client().isEmpty()) {
            return new VaultTrust(authorities, List.of(), Optional.empty());
        }
        VaultSettings.ClientCertificate client = settings.client().get();
        return new VaultTrust(
                authorities,
                certificates("client_cert", client.certificate()),
                Optional.of(privateKey(client.key(), secrets)));
    }

    SSLContext context() throws KeyUnusableException {
        try {
            return ClientTls.context(authorities, identity());
        } catch (GeneralSecurityException | IOException e) {
            throw new KeyUnusableException("this Java runtime cannot use the certificates of [[providers.vault]]", e);
        }
    }

    private KeyManager[] identity() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        if (key.isPresent()) {
            store.setKeyEntry("client", key.get(), NO_PASSWORD, chain.toArray(X509Certificate[]::new));
        }
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, NO_PASSWORD);
        return keys.getKeyManagers();
    }

    private static List<X509Certificate> certificates(String setting, Path file) throws KeyUnusableException {
        byte[] pem = content(setting, file);
        try {
            return PemFiles.certificates(file, pem);
        } catch (MemberFaultException e) {
            throw new KeyUnusableException(problem(setting, file) + "contains no PEM certificate", e);
        }
    }

    private static PrivateKey privateKey(Path file, SecretFile secrets) throws KeyUnusableException {
        byte[] pem = secrets.readForDevice(file, FileKind.TLS_KEY);
        try {
            return PemFiles.privateKey(file, pem);
        } catch (MemberFaultException e) {
            throw new KeyUnusableException("client_key of [[providers.vault]]: " + e.getMessage(), e);
        } finally {
            Arrays.fill(pem, (byte) 0);
        }
    }

    private static byte[] content(String setting, Path file) throws KeyUnusableException {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new KeyUnusableException(problem(setting, file) + "is not a regular file");
        }
        try {
            return SavedFile.bytes(file, MAX_BYTES);
        } catch (IOException e) {
            String why = e instanceof NoSuchFileException ? "does not exist" : "cannot be read: " + e.getMessage();
            throw new KeyUnusableException(problem(setting, file) + why, e);
        }
    }

    private static String problem(String setting, Path file) {
        return setting + " of [[providers.vault]]: " + file + " ";
    }

    /** Leaves out the key. */
    @Override
    public String toString() {
        return "VaultTrust[" + authorities.size() + " authorities, " + chain.size() + " own certificates]";
    }
}
