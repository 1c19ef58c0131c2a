package io.raftkms.signer.signing.threshold;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.signing.keys.KeyFaultException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Does with the shares of some {@link ShareHolders} what an operator, or a failing host, would do. */
final class ShareOperator {
    private static final BigInteger ORDER =
            BigInteger.TWO.pow(252).add(new BigInteger("27742317777372353535851937790883648493"));

    private final ShareHolders members;
    private final BigInteger scalar;
    private final Map<Long, BigInteger> inverses = new HashMap<>();

    ShareOperator(ShareHolders members) throws NoSuchAlgorithmException {
        this.members = members;
        // RFC 8032, section 5.1.5.
        this.scalar = number(MessageDigest.getInstance("SHA-512").digest(members.seed))
                .andNot(BigInteger.valueOf(7))
                .clearBit(255)
                .setBit(254)
                .mod(ORDER);
    }

    Reshared refresh(String on) {
        return members.get(on).keys.refresh(members.key).join();
    }

    Reshared repair(String newcomer, String on) {
        return members.get(on).keys.repair(members.key, newcomer).join();
    }

    Reshared reshare(int threshold, List<String> holders, String on) {
        return members.get(on).keys.reshare(members.key, threshold, holders).join();
    }

    /** Runs a command on one member after the other, until enough have consented. */
    Reshared untilDone(List<String> names, Function<String, Reshared> command) {
        return names.stream()
                .map(command)
                .filter(plan -> plan.missing() == 0)
                .findFirst()
                .orElseThrow();
    }

    /** One periodic check on each of these members, to its end. */
    void check(List<String> names) {
        names.forEach(name -> members.get(name).keys.checked().join());
    }

    /** Lets enough time pass for an automatic refresh. */
    void waitAWhile(List<String> running) {
        for (int i = 0; i < 2; i++) {
            members.pass(ReshareCoordinator.LAST_RETRY.multipliedBy(2));
            check(running);
        }
    }

    /** Makes every write of a member's share file fail, also for root: a directory has the name of the temporary file. */
    void fillDisk(String name) {
        // The member holds this monitor while its temporary file exists.
        synchronized (members.get(name).own.share().orElseThrow()) {
            try {
                Files.createDirectories(obstacle(name));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    void freeDisk(String name) throws IOException {
        Files.deleteIfExists(obstacle(name));
        Files.deleteIfExists(obstacle(name).getParent());
    }

    private Path obstacle(String name) {
        return members.get(name).home.resolve(".new-share/full");
    }

    List<Long> generations(String name) throws KeyFaultException {
        return members.get(name).stored().stream().map(KeyShare::generation).toList();
    }

    /** The share on each member's disk; fails if one has more or none. */
    List<KeyShare> oneShareEach() throws KeyFaultException {
        List<KeyShare> shares = new ArrayList<>();
        for (String name : members.names()) {
            List<KeyShare> stored = members.get(name).stored();
            assertThat(stored).as("the shares of " + name).hasSize(1);
            shares.addAll(stored);
        }
        return shares;
    }

    /** Whether these shares interpolate to the key's scalar, by arithmetic that is not the product's. */
    boolean giveTheKey(List<KeyShare> shares) {
        BigInteger sum = BigInteger.ZERO;
        for (KeyShare share : shares) {
            BigInteger above = number(share.value());
            long below = 1;
            for (KeyShare other : shares) {
                if (!other.equals(share)) {
                    above = above.multiply(BigInteger.valueOf(other.index()));
                    below *= other.index() - share.index();
                }
            }
            if (below == 0) {
                return false;
            }
            sum = sum.add(above.multiply(inverses.computeIfAbsent(
                    below, one -> BigInteger.valueOf(one).modInverse(ORDER))));
        }
        return sum.mod(ORDER).equals(scalar);
    }

    private static BigInteger number(byte[] littleEndian) {
        return new BigInteger(1, org.bouncycastle.util.Arrays.reverse(Arrays.copyOf(littleEndian, 32)));
    }
}
