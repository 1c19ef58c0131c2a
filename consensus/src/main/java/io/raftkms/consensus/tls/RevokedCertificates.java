package io.raftkms.consensus.tls;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.SavedFile;
import io.raftkms.protocol.files.SavedText;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Certificates of this cluster that are refused before they expire, because somebody else may have their key.
 * {@code revoked.txt}, in the same directory as ca.pem, lists one serial number per line, and {@code #} begins a
 * comment. If the file does not exist, no certificate is revoked. Every incoming call is checked too, so revoked
 * certificates cannot use open connections either.
 */
@NullMarked
public record RevokedCertificates(Set<BigInteger> serials) {
    public static final String FILE = "revoked.txt";
    public static final int MAX_BYTES = 256 * 1024;

    /** Up to 20 bytes (RFC 5280, 4.1.2.2): digits as {@code cluster cert show} prints them, or OpenSSL's pairs. */
    private static final Pattern SERIAL = Pattern.compile("\\p{XDigit}{1,40}|\\p{XDigit}{2}(:\\p{XDigit}{2}){1,19}");

    public RevokedCertificates {
        serials = Set.copyOf(serials);
    }

    /** Fails if the list is unreadable, because it is then unknown which certificates are revoked. */
    static RevokedCertificates readNextTo(Path ca) throws MemberFaultException {
        Path file = ca.resolveSibling(FILE);
        if (Files.notExists(file)) {
            return new RevokedCertificates(Set.of());
        }
        try {
            if (Files.size(file) > MAX_BYTES) {
                throw new MemberFaultException(
                        MessageCode.TLS_INVALID, file + " is larger than " + MAX_BYTES + " bytes.");
            }
            return parse(file, SavedFile.lines(file));
        } catch (IOException e) {
            throw new MemberFaultException(
                    MessageCode.TLS_INVALID, file + " cannot be read: " + e.getMessage() + ".", e);
        }
    }

    /**
     * Accepts no other word beside a serial number. A name such as {@code a} is a hexadecimal number too, so a guess at
     * which word is meant could leave a stolen certificate trusted.
     *
     * @param file named in the error
     * @param lines all lines of the file, from {@link SavedText#lines}
     * @throws MemberFaultException for the first line that has anything but one serial number and a comment
     */
    public static RevokedCertificates parse(Path file, List<String> lines) throws MemberFaultException {
        Set<BigInteger> serials = new HashSet<>();
        for (int i = 0; i < lines.size(); i++) {
            String serial = lines.get(i).split("#", 2)[0].strip();
            if (serial.isEmpty()) {
                continue;
            }
            if (!SERIAL.matcher(serial).matches()) {
                throw new MemberFaultException(
                        MessageCode.TLS_INVALID,
                        file + ", line " + (i + 1) + ": expected exactly one hexadecimal serial number, such as"
                                + " 5f3a9c or 5F:3A:9C. Any other text must follow a #.");
            }
            serials.add(new BigInteger(serial.replace(":", ""), 16));
        }
        return new RevokedCertificates(serials);
    }

    boolean contains(BigInteger serial) {
        return serials.contains(serial);
    }

    List<String> hexSerialNumbers() {
        return new TreeSet<>(serials)
                .stream().map(serial -> serial.toString(16)).toList();
    }
}
