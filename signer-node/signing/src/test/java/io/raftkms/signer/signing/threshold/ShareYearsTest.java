package io.raftkms.signer.signing.threshold;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reshare;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random operations on the shares of one key, half of them hit by a fault at a random call. Right after a fault, the disks
 * must still give the key. When the fault is over and the operator has repeated the command, any T present shares must
 * give the key, fewer must not, and no share that was ever replaced or removed may fit with them.
 *
 * <p>The seed fixes operations and faults. The order of concurrent calls can differ between runs.
 */
@Tag("slow")
class ShareYearsTest {
    private static final int MOST_MEMBERS = 5;

    private enum Operation {
        REFRESH,
        RESHARE,
        ADD,
        REMOVE,
        REPLACE_RUNNING,
        REPLACE_DEAD,
        KILL,
        RESTORE_OLD_FILE
    }

    private final long seed = Long.getLong("raftkms.shares.seed", new SecureRandom().nextLong());
    private final Random random = new Random(seed);
    private final Map<String, List<List<KeyShare>>> backups = new HashMap<>();
    private final Map<ByteString, KeyShare> everStored = new HashMap<>();
    private final Set<String> down = ConcurrentHashMap.newKeySet();

    private ShareHolders members;
    private ShareOperator operator;
    private int threshold = 2;
    private int added;
    private int failedCommands;

    @Test
    @Timeout(300)
    void keySurvivesThirtyOperations(@TempDir Path directory) throws Exception {
        play(directory, 30);
    }

    @Test
    @Tag("long")
    @Timeout(1500)
    void keySurvivesHundredsOfOperations(@TempDir Path directory) throws Exception {
        play(directory, 400);

        assertThat(failedCommands).as("commands that a fault has hit").isGreaterThan(20);
    }

    private void play(Path directory, int operations) throws Exception {
        members = new ShareHolders(directory, threshold, 3);
        operator = new ShareOperator(members);
        List<Operation> done = new ArrayList<>();
        try {
            disturb(0, () -> {});
            backUp();
            while (done.size() < operations) {
                done.add(pick(
                        Stream.of(Operation.values()).filter(this::isPossible).toList()));
                run(done.get(done.size() - 1));
                assertHealthy(done.size());
            }
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(
                    "repeat with -Dtest=ShareYearsTest -Draftkms.excluded.groups= -Draftkms.shares.seed=" + seed
                            + "; operations: " + done,
                    e);
        } finally {
            members.close();
        }
    }

    private boolean isPossible(Operation operation) {
        int count = members.names().size();
        return switch (operation) {
            case ADD, REPLACE_RUNNING -> count < MOST_MEMBERS;
            case REMOVE -> count > threshold + 1;
            default -> true;
        };
    }

    private void run(Operation operation) throws Exception {
        List<String> names = members.names();
        String one = pick(names);
        switch (operation) {
            case REFRESH -> maybeWithFault(() -> operator.refresh(withNewestShares(names)));
            case RESHARE -> {
                threshold = 2 + random.nextInt(names.size() - 2);
                command(names, on -> operator.reshare(threshold, names, on));
            }
            case ADD -> add();
            case REMOVE -> remove(one);
            case REPLACE_RUNNING, REPLACE_DEAD -> {
                if (operation == Operation.REPLACE_DEAD) {
                    operator.check(names);
                    down.add(one);
                }
                add();
                remove(one);
            }
            case KILL -> members.get(one).restart();
            case RESTORE_OLD_FILE -> {
                members.get(one).restartWith(pick(backups.get(one)));
                repair(one);
            }
        }
    }

    /** A member that has missed a generation cannot lead a refresh. */
    private String withNewestShares(List<String> names) {
        List<String> order = new ArrayList<>(names);
        Collections.shuffle(order, random);
        return Collections.max(
                order,
                Comparator.comparing(name -> members.get(name)
                        .own
                        .share()
                        .orElseThrow()
                        .shares()
                        .get(0)
                        .generation()));
    }

    private void add() throws Exception {
        String name = "m" + ++added;
        members.add(name);
        repair(name);
    }

    private void repair(String name) throws Exception {
        try {
            command(runningBut(name), on -> operator.repair(name, on));
        } catch (CompletionException e) {
            assertThat(e).hasMessageContaining("missed that generation");
            String behind = e.getMessage().replaceFirst("(?s).*cluster shares repair ([a-z0-9-]+).*", "$1");
            operator.untilDone(runningBut(behind), on -> operator.repair(behind, on));
        }
    }

    private List<String> runningBut(String name) {
        return running().stream().filter(other -> !other.equals(name)).toList();
    }

    private void remove(String name) throws Exception {
        backUp();
        members.remove(name);
        down.remove(name);
        maybeWithFault(() -> operator.waitAWhile(running()));
    }

    private void command(List<String> names, Function<String, Reshared> command) throws Exception {
        List<String> order = new ArrayList<>(names);
        Collections.shuffle(order, random);
        maybeWithFault(() -> operator.untilDone(order, command));
    }

    /** Runs some work; half of the time after a try during which a member is killed or its disk fills up. */
    private void maybeWithFault(Runnable work) throws Exception {
        if (random.nextBoolean()) {
            String victim = pick(running());
            boolean killed = random.nextBoolean();
            int count = running().size();
            disturb(
                    1 + random.nextInt(count * (threshold + 2)),
                    killed ? () -> down.add(victim) : () -> operator.fillDisk(victim));
            try {
                work.run();
            } catch (CompletionException e) {
                assertThat(e).hasCauseInstanceOf(CommandException.class);
                failedCommands++;
            }
            disturb(0, () -> {});
            assertDisksGiveTheKey();
            operator.freeDisk(victim);
            if (down.remove(victim)) {
                members.get(victim).restart();
            }
        }
        work.run();
    }

    /** Lets the fault happen at this call, counted from the first that follows the preparation. */
    private void disturb(int atCall, Runnable fault) {
        AtomicInteger calls = new AtomicInteger();
        members.network = (from, to, call, deliver) -> {
            boolean counts =
                    call.hasReshare() && (calls.get() > 0 || call.getReshare().getStep() == Reshare.Step.COLLECT);
            if (counts && calls.incrementAndGet() == atCall) {
                fault.run();
            }
            return down.contains(from) || down.contains(to) || members.get(to) == null
                    ? CompletableFuture.failedFuture(new IOException("refused"))
                    : deliver.get();
        };
    }

    private List<KeyShare> backUp() throws KeyFaultException {
        List<KeyShare> all = new ArrayList<>();
        for (String name : members.names()) {
            List<KeyShare> stored = members.get(name).stored();
            backups.computeIfAbsent(name, any -> new ArrayList<>()).add(stored);
            all.addAll(stored);
        }
        all.forEach(share -> everStored.put(share.publicShare(), share));
        return all;
    }

    private void assertDisksGiveTheKey() throws KeyFaultException {
        assertThat(backUp().stream()
                        .collect(Collectors.groupingBy(KeyShare::generation))
                        .values())
                .anyMatch(shares -> choices(shares, shares.get(0).threshold()).anyMatch(operator::giveTheKey));
    }

    private void assertHealthy(long height) throws KeyFaultException {
        if (backUp().size() > members.names().size()) {
            members.pass(Resharing.CONSENT);
            operator.waitAWhile(members.names());
            backUp();
        }
        List<KeyShare> present = operator.oneShareEach();
        assertThat(present).extracting(KeyShare::threshold).containsOnly(threshold);
        assertThat(choices(present, threshold)).allMatch(operator::giveTheKey);
        assertThat(choices(present, threshold - 1)).noneMatch(operator::giveTheKey);
        assertThat(Shares.combine(present).orElseThrow().seed().orElseThrow()).isEqualTo(members.seed);
        // Any T - 1 present shares and the key fix the same polynomial, so one choice stands for all.
        assertThat(everStored.values())
                .filteredOn(old ->
                        present.stream().noneMatch(one -> one.publicShare().equals(old.publicShare())))
                .noneMatch(old -> operator.giveTheKey(Stream.concat(
                                Stream.of(old), present.stream().filter(one -> one.index() != old.index()))
                        .limit(threshold)
                        .toList()));
        ByteString vote = members.reserved(height);
        assertThat(members.verifies(vote, members.get(pick(members.names())).sign(vote)))
                .isTrue();
    }

    private static Stream<List<KeyShare>> choices(List<KeyShare> shares, int size) {
        return IntStream.range(0, 1 << shares.size())
                .filter(bits -> Integer.bitCount(bits) == size)
                .mapToObj(bits -> IntStream.range(0, shares.size())
                        .filter(i -> ((bits >> i) & 1) == 1)
                        .mapToObj(shares::get)
                        .toList());
    }

    private List<String> running() {
        return members.names().stream().filter(name -> !down.contains(name)).toList();
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
