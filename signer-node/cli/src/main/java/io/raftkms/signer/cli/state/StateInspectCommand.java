package io.raftkms.signer.cli.state;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.storage.LogPosition;
import io.raftkms.consensus.storage.StateInspection;
import io.raftkms.consensus.storage.StateInspection.Found;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code raftkms state inspect DATA_DIR}. */
@Command(
        name = "inspect",
        description = {
            "Show the contents of a member's data directory: the member's identity, startup history, high-water"
                    + " marks, latest snapshot and Raft vote. This command changes nothing. It works offline, and"
                    + " also on a copy of the directory.",
            "If the member is running, a file can look damaged while the member is writing it."
        },
        exitCodeList = {
            ExitHelp.OK + "all files are intact",
            ExitHelp.WRONG_USAGE,
            ExitHelp.FILE + "there is no data directory, or it cannot be read",
            ExitHelp.STATE + "a file is damaged"
        })
public final class StateInspectCommand extends BaseCommand {
    @Parameters(paramLabel = "DATA_DIR", description = "A member's data directory, or a copy.")
    private Path directory;

    @Mixin
    private ResultOption result;

    StateInspectCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() {
        Path at = environment.path(directory);
        StateInspection found;
        try {
            found = StateInspection.of(at);
        } catch (IOException e) {
            throw new CommandException(MessageCode.NOT_A_DATA_DIRECTORY, at + " cannot be read: " + Text.reason(e), e);
        }
        if (!found.isDataDirectory()) {
            throw new CommandException(MessageCode.NOT_A_DATA_DIRECTORY, at + " contains no member data");
        }
        result.print(StateReport.of(found), out -> print(found, out));
        found.damages().forEach(damage -> err().println(MessageCode.DATA_DAMAGED.code() + " " + damage));
        return found.damages().isEmpty() ? ExitCode.OK.code() : ExitCode.STATE.code();
    }

    private static void print(StateInspection found, PrintWriter out) {
        out.println("directory    " + found.directory());
        out.println(
                "in use       " + found.holder().map(pid -> "by process " + pid).orElse("not by any visible process"));
        print(
                "identity",
                found.identity(),
                out,
                (identity, to) ->
                        to.println("identity     " + identity.member() + " of cluster " + identity.clusterId()));
        print(
                "run",
                found.run(),
                out,
                (run, to) -> to.println("run          start " + run.startNumber() + " ("
                        + run.startId() + "), applied "
                        + run.lastApplied().map(Object::toString).orElse("nothing") + ", " + run.marks() + " marks"));
        print(
                "watermark",
                found.watermark(),
                out,
                (marks, to) -> marks.forEach(mark -> to.println("watermark    "
                        + mark.chainId().orElse("key " + mark.name().substring(0, 16)) + " h/r/s " + mark.at()
                        + " from log entry " + mark.entry())));
        print("peers", found.peers(), out, (peers, to) -> to.println("peers        " + peers));
        for (StateInspection.Group group : found.groups()) {
            out.println("group        " + group.name());
            print(
                    "vote",
                    group.vote(),
                    out,
                    (vote, to) -> to.println("vote         term " + vote.term() + ", for "
                            + (vote.votedFor().isEmpty() ? "nobody" : vote.votedFor())));
            print("snapshot", group.snapshot(), out, StateInspectCommand::print);
        }
    }

    private static void print(StateInspection.SnapshotView view, PrintWriter out) {
        out.println("snapshot     " + view.file() + ", hash " + StateReport.hash(view));
        view.snapshot()
                .state()
                .keys()
                .forEach(key -> out.println("mark         " + key.key().chainId() + " h/r/s " + key.mark() + ", "
                        + key.reservations().size() + " reservations, " + StateReport.state(key)));
    }

    private static <T> void print(String what, Found<T> found, PrintWriter out, BiConsumer<T, PrintWriter> print) {
        if (found.value().isPresent()) {
            print.accept(found.value().get(), out);
        } else {
            out.println(String.format(
                    java.util.Locale.ROOT, "%-12s %s", what, found.damage().isPresent() ? "DAMAGED" : "missing"));
        }
    }

    /**
     * What {@code state inspect --json} prints. Missing or damaged parts are null; {@code damages} says which are damaged.
     *
     * @param holder process id of the member that uses the directory, if the system tells
     * @param peers content of peers.json, as text
     */
    record StateReport(
            String directory,
            Long holder,
            Identity identity,
            Run run,
            List<Mark> watermark,
            String peers,
            List<Group> groups,
            List<String> damages) {

        record Identity(String clusterId, String member, String nonce) {}

        record Run(long startNumber, String startId, boolean raftHeld, Position lastApplied, int marks) {}

        record Position(long term, long index) {
            static Position of(LogPosition position) {
                return new Position(position.term(), position.index());
            }
        }

        record Mark(String name, String chainId, LedgerReport.Mark mark, String signBytesSha256, Position entry) {}

        record Group(String name, StateInspection.Vote vote, Snapshot snapshot) {}

        record Snapshot(String file, Position last, String hash, List<Key> keys) {}

        record Key(
                String chainId,
                String keyType,
                String publicKey,
                LedgerReport.Mark mark,
                int reservations,
                String state) {}

        static StateReport of(StateInspection found) {
            return new StateReport(
                    found.directory().toString(),
                    found.holder().orElse(null),
                    value(
                            found.identity(),
                            identity -> new Identity(
                                    identity.clusterId(),
                                    identity.member().name(),
                                    identity.member().nonce())),
                    value(
                            found.run(),
                            run -> new Run(
                                    run.startNumber(),
                                    run.startId(),
                                    run.raftHeld(),
                                    run.lastApplied().map(Position::of).orElse(null),
                                    run.marks())),
                    value(
                            found.watermark(),
                            marks -> marks.stream().map(StateReport::mark).toList()),
                    found.peers().value().orElse(null),
                    found.groups().stream().map(StateReport::group).toList(),
                    found.damages());
        }

        private static <T, R> R value(Found<T> found, Function<T, R> report) {
            return found.value().map(report).orElse(null);
        }

        private static Mark mark(StateInspection.Mark mark) {
            return new Mark(
                    mark.name(),
                    mark.chainId().orElse(null),
                    LedgerReport.Mark.of(mark.at()),
                    mark.signBytesSha256(),
                    Position.of(mark.entry()));
        }

        private static Group group(StateInspection.Group group) {
            return new Group(
                    group.name(), group.vote().value().orElse(null), value(group.snapshot(), StateReport::snapshot));
        }

        private static Snapshot snapshot(StateInspection.SnapshotView view) {
            return new Snapshot(
                    view.file(),
                    new Position(view.snapshot().term(), view.snapshot().index()),
                    hash(view),
                    view.snapshot().state().keys().stream()
                            .map(StateReport::key)
                            .toList());
        }

        private static Key key(KeyState key) {
            return new Key(
                    key.key().chainId(),
                    key.key().publicKey().type().wireName(),
                    key.key().publicKey().hex(),
                    LedgerReport.Mark.of(key.mark()),
                    key.reservations().size(),
                    state(key));
        }

        /** Hash of the ledger in the snapshot. {@code state show} prints the same hash at the same index. */
        static String hash(StateInspection.SnapshotView view) {
            return HexFormat.of().formatHex(view.snapshot().state().hash());
        }

        static String state(KeyState key) {
            return key.sealed() ? "sealed" : key.pause().isPresent() ? "paused" : "enrolled";
        }
    }
}
