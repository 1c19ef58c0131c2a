package io.raftkms.chaos.lifecycle;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import tools.jackson.databind.ObjectMapper;

/**
 * Looks for secrets in files, and in all writable memory of a process, which is what a core dump or swap would get. In
 * memory it finds whole secrets. In files it also finds their parts: see {@link SecretParts}.
 */
public final class SecretSearch {
    private static final BigInteger ORDER =
            BigInteger.TWO.pow(252).add(new BigInteger("27742317777372353535851937790883648493"));
    private static final int BYTES = 32;
    private static final int CHUNK = 1 << 22;
    /** Longer than every form of a secret. */
    private static final int OVERLAP = 128;

    /** What to look for, with one character for each byte, by its name. */
    private final Map<String, String> forms = new TreeMap<>();

    private final SecretParts parts = new SecretParts();

    /** Adds the seed of a priv_validator_key.json, and the scalar that signs, before and after its reduction. */
    SecretSearch forKey(Path file) throws IOException {
        return forKey("", file);
    }

    /** Like {@link #forKey(Path)}, with a prefix for the names. */
    public SecretSearch forKey(String prefix, Path file) throws IOException {
        byte[] seed = Arrays.copyOf(base64(file, "/priv_key/value"), BYTES);
        byte[] scalar = Arrays.copyOf(sha512(seed), BYTES);
        scalar[0] &= (byte) 0xf8;
        scalar[31] = (byte) ((scalar[31] & 0x7f) | 0x40);
        add(prefix + "seed", seed);
        add(prefix + "scalar", scalar);
        add(
                prefix + "reduced scalar",
                Arrays.copyOf(
                        reversed(new BigInteger(1, reversed(scalar)).mod(ORDER).toByteArray()), BYTES));
        return this;
    }

    /** Adds the shares of a share file that is not encrypted. */
    public SecretSearch forShare(String name, Path file) throws IOException {
        // Each share follows its generation, its threshold since version 2, and its length. A checksum ends the list.
        int head = Long.BYTES
                + new ObjectMapper().readTree(file.toFile()).required("version").asInt();
        byte[] list = base64(file, "/secret");
        for (int at = head; at < list.length - BYTES; at += Byte.toUnsignedInt(list[at - 1]) + head) {
            byte[] share = Arrays.copyOfRange(list, at, at + BYTES);
            if (at == head) {
                add(name, share);
            } else {
                parts.add(name, share);
            }
        }
        return this;
    }

    /** Adds a text, such as a passphrase. */
    public SecretSearch forText(String name, String text) {
        parts.add(name, text.getBytes(StandardCharsets.UTF_8));
        return this;
    }

    private static byte[] sha512(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-512").digest(bytes);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private void add(String name, byte[] secret) {
        parts.add(name, secret);
        forms.put(name + " as bytes", new String(secret, StandardCharsets.ISO_8859_1));
        forms.put(name + " reversed", new String(reversed(secret), StandardCharsets.ISO_8859_1));
        forms.put(name + " in hex", HexFormat.of().formatHex(secret));
        // Whole groups of three bytes, so that it is also found at the beginning of a longer text.
        forms.put(name + " in base64", Base64.getEncoder().encodeToString(Arrays.copyOf(secret, 30)));
    }

    private static byte[] base64(Path file, String field) throws IOException {
        return Base64.getDecoder()
                .decode(new ObjectMapper().readTree(file.toFile()).at(field).asString());
    }

    static byte[] reversed(byte[] bytes) {
        byte[] reversed = new byte[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            reversed[i] = bytes[bytes.length - 1 - i];
        }
        return reversed;
    }

    /** The names of what is found in a file, or in the files below a directory. */
    public Set<String> in(Path place) throws IOException {
        Set<String> found = new TreeSet<>();
        try (Stream<Path> files = Files.walk(place)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                try {
                    found.addAll(parts.in(Files.readAllBytes(file)));
                } catch (NoSuchFileException replacedMeanwhile) {
                    continue;
                }
            }
        }
        return found;
    }

    /** The names of what is found in the memory of a process that is stopped. */
    Set<String> inMemoryOf(long process) throws IOException {
        Set<String> found = new TreeSet<>();
        Path proc = Path.of("/proc", String.valueOf(process));
        try (RandomAccessFile memory = new RandomAccessFile(proc.resolve("mem").toFile(), "r")) {
            for (String mapping : Files.readAllLines(proc.resolve("maps"))) {
                String[] words = mapping.split("[- ]", 3);
                long end = Long.parseUnsignedLong(words[1], 16);
                for (long at = Long.parseUnsignedLong(words[0], 16);
                        words[2].startsWith("rw") && at < end;
                        at += CHUNK) {
                    byte[] bytes = new byte[(int) Math.min(CHUNK + OVERLAP, end - at)];
                    memory.seek(at);
                    memory.readFully(bytes);
                    search(bytes, found);
                }
            }
        }
        return found;
    }

    private void search(byte[] bytes, Set<String> found) {
        // Most of a process' memory was never touched.
        if (Arrays.mismatch(bytes, new byte[bytes.length]) < 0) {
            return;
        }
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        forms.forEach((name, form) -> {
            if (text.contains(form)) {
                found.add(name);
            }
        });
    }
}
