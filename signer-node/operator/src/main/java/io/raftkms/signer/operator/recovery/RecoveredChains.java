package io.raftkms.signer.operator.recovery;

import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.KeyFloor;
import io.raftkms.signer.admin.api.RecoveryRecord;
import io.raftkms.signer.home.definitions.ChainChanges;
import io.raftkms.signer.operator.text.Table;
import java.io.PrintWriter;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The chains of a recovery as a table for the operator's review, with one row for each chain. A row has only short notes,
 * and each note is explained once below the table. recovery.json has the details.
 *
 * @param missingKeys the chains for which the new homes have no key
 * @param halted the chain that waits for this validator, and therefore has no margin
 */
@NullMarked
record RecoveredChains(RecoveryRecord record, List<String> missingKeys, Optional<String> halted) {
    private static final int ADDRESS_DIGITS = 8;

    private enum Note {
        NO_KEY("NO KEY", "the chain stays down until you add its key"),
        NO_TABLES(
                "NO KEY OR TABLES",
                "the chain stays down until you add its key file, and its [[chain]], [[validator]] and [providers]"
                        + " tables, to each home"),
        REMOVED("removed", "the chain stays removed"),
        SEALED("SEALED", "the key stays sealed"),
        OLD_KEY("old key sealed", "another key of the chain stays sealed"),
        PAUSED("paused", "find out why before you resume the key"),
        PREPARED(
                "only prepared",
                "if the old cluster took the chain over after the sources were written, the old signer's state file"
                        + " is outdated"),
        NEEDS_RPC("needs RPC", "only RPC can confirm the floor"),
        HALTED("halted", "the floor has no margin"),
        SHARES("threshold", "the key may have been reshared with another threshold since"),
        RPC_CA("rpc_ca", "the chain has a CA of its own for RPC"),
        ROTATING(
                "pending rotation",
                "the chain also needs the new key. If the chain has switched, that key alone is enough. If the new"
                        + " members lack it, run the row's command after the last step, and then repeat that step");

        private final String label;
        private final String meaning;

        Note(String label, String meaning) {
            this.label = label;
            this.meaning = meaning;
        }
    }

    /** @param keys those that will sign, or else the sealed ones */
    private record Row(String id, List<KeyFloor> keys, Optional<ChainDefinition> definition, Set<Note> notes) {}

    void print(PrintWriter out) {
        Set<String> ids = new TreeSet<>(missingKeys);
        record.keys().forEach(key -> ids.add(key.chainId()));
        record.definitions().forEach(chain -> ids.add(chain.id()));
        List<Row> rows = ids.stream().map(this::row).toList();
        Table table = new Table(
                "%-5s  %-3s  %-4s  %-5s  %-5s  %-3s  %s", "CHAIN", "KEY", "MARK", "FLOOR", "NODES", "RPC", "NOTES");
        for (Row row : rows) {
            Optional<ChainDefinition> inUse = row.definition().filter(chain -> !chain.removed());
            table.row(
                    row.id(),
                    row.keys().isEmpty()
                            ? cell(row.definition().stream().toList(), chain -> address(chain.publicKey()))
                            : cell(row.keys(), key -> address(key.publicKey())),
                    cell(row.keys(), KeyFloor::highest),
                    cell(row.keys(), RecoveredChains::floor),
                    cell(inUse.map(ChainChanges::nodes).orElse(List.of()), node -> node),
                    cell(inUse.map(ChainDefinition::rpc).orElse(List.of()), rpc -> rpc),
                    row.notes().stream().map(note -> label(note, row)).collect(Collectors.joining(", ")));
        }
        table.print(out);
        out.println("KEY is the start of the key's address, and MARK is its highest mark in the sources. A key signs"
                + " nothing at or below its FLOOR.");
        if (record.margin() > 0) {
            out.println("The margin above the marks is " + record.margin() + " heights.");
        }
        if (record.keys().stream().anyMatch(RecoveredChains::willRise)) {
            out.println("  +: the chain's height will raise this floor");
        }
        rows.stream()
                .flatMap(row -> row.notes().stream())
                .distinct()
                .sorted()
                .forEach(note -> out.println("  " + note.label + ": " + note.meaning));
    }

    private Row row(String id) {
        List<KeyFloor> all =
                record.keys().stream().filter(key -> key.chainId().equals(id)).toList();
        List<KeyFloor> signing = all.stream().filter(key -> !key.sealed()).toList();
        Optional<ChainDefinition> definition = record.definitions().stream()
                .filter(chain -> chain.id().equals(id))
                .findFirst();
        Optional<ChainDefinition> inUse = definition.filter(chain -> !chain.removed());
        List<KeyFloor> shown = signing.isEmpty() ? all : signing;
        Set<Note> notes = EnumSet.noneOf(Note.class);
        for (Note note : Note.values()) {
            boolean applies = switch (note) {
                case NO_KEY -> missingKeys.contains(id) && definition.isPresent();
                case NO_TABLES -> missingKeys.contains(id) && definition.isEmpty();
                case REMOVED -> definition.isPresent() && inUse.isEmpty();
                case SEALED -> signing.isEmpty() && !all.isEmpty();
                case OLD_KEY -> shown.size() < all.size();
                case PAUSED -> shown.stream().anyMatch(KeyFloor::pausedBefore);
                case PREPARED ->
                    inUse.filter(chain -> all.stream()
                                    .noneMatch(key -> key.publicKey().equals(chain.publicKey())))
                            .isPresent();
                case NEEDS_RPC -> shown.stream().anyMatch(key -> key.withoutStateFile() != null);
                case HALTED ->
                    halted.equals(Optional.of(id)) && signing.stream().anyMatch(key -> key.takeOver() == null);
                case SHARES -> inUse.map(ChainDefinition::threshold).isPresent();
                case RPC_CA -> inUse.map(ChainDefinition::rpcCa).isPresent();
                case ROTATING -> inUse.map(ChainDefinition::next).isPresent();
            };
            if (applies) {
                notes.add(note);
            }
        }
        return new Row(id, shown, definition, notes);
    }

    private static String label(Note note, Row row) {
        return switch (note) {
            case SHARES -> note.label + " " + row.definition().orElseThrow().threshold();
            case ROTATING ->
                note.label + " to "
                        + address(row.definition().orElseThrow().next().publicKey()) + ": "
                        + Remedy.local("chain rotate").with(row.id(), "--key", Placeholder.KEY_FILE);
            case NO_KEY, NO_TABLES, REMOVED, SEALED, OLD_KEY, PAUSED, PREPARED, NEEDS_RPC, HALTED, RPC_CA -> note.label;
        };
    }

    private static String floor(KeyFloor key) {
        return Objects.requireNonNullElse(key.floorWithin(), "height " + key.floorHeight())
                + (willRise(key) ? "+" : "");
    }

    private static boolean willRise(KeyFloor key) {
        return key.takeOver() != null && !key.sealed();
    }

    private static String address(String publicKey) {
        return ConsensusAddress.of(ConsensusPublicKey.ofHex(publicKey)).hex().substring(0, ADDRESS_DIGITS);
    }

    private static <T> String cell(List<T> values, Function<T, String> text) {
        return values.isEmpty() ? "-" : values.stream().map(text).collect(Collectors.joining(","));
    }
}
