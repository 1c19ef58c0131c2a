package io.raftkms.signer.operator.chain;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.admin.api.KeyHoldersReport;
import io.raftkms.signer.admin.api.KeyHoldersReport.Holder;
import io.raftkms.signer.admin.api.KeyHolding;
import io.raftkms.signer.admin.api.KeyPayload;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides which member gets what, from what the members say that they have. It sends nothing. Closing wipes its secrets.
 *
 * <p>Shares are dealt only if every share that a member has already is the very share that it would get. So the shares of two
 * splits are never mixed, and a refreshed key is left alone.
 */
final class PushPlan implements AutoCloseable {
    /**
     * One key for one member.
     *
     * @param payload null if the asked member has the key itself, and finds it by its address
     */
    record Item(Holder to, String address, String what, KeyPayload payload, String chain) {}

    private final KeyHoldersReport report;
    private final Predicate<Holder> receives;
    private final SecureRandom random;
    private final List<Item> items = new ArrayList<>();
    private final Set<String> notes = new LinkedHashSet<>();
    private final Set<String> problems = new LinkedHashSet<>();
    private final Map<Holder, Integer> repairs = new LinkedHashMap<>();

    /** Horcrux splits one key again for each of its chains. A member keeps only the first of those shards. */
    private final Set<String> ownShares = new HashSet<>();

    /** @param receives selects the members that get the keys of the asked member */
    PushPlan(KeyHoldersReport report, Predicate<Holder> receives, SecureRandom random) {
        this.receives = receives;
        this.random = random;
        this.report = report;
    }

    KeyHoldersReport report() {
        return report;
    }

    List<Item> items() {
        return items;
    }

    /** What the operator should know before confirming. */
    Set<String> notes() {
        return notes;
    }

    /** Keys that some member needs and that this push cannot give to it. */
    Set<String> problems() {
        return problems;
    }

    /** The members that lack a share, each with the highest threshold among those keys. */
    Map<Holder, Integer> repairs() {
        return repairs;
    }

    /** Adds a key that the operator gives. Fails with {@link CommandException} if it must not be sent to anybody. */
    void add(GivenKey key) {
        String address = ConsensusAddress.of(key.publicKey()).hex();
        for (Holder holder : reachable()) {
            holder.holding(address)
                    .flatMap(held -> conflict(holder, held, key.threshold()))
                    .ifPresent(why -> {
                        throw new CommandException(MessageCode.KEY_NOT_STORED, why + ". Nothing was sent");
                    });
        }
        if (key.share().filter(share -> hasNewerShare(share, address)).isPresent()) {
            notes.add("This member keeps its share of key " + address
                    + ", which is in use. The given share is different, and was not stored.");
            return;
        }
        KeyHoldersReport.thresholdOf(reachable(), address)
                .filter(present -> !present.equals(key.threshold()))
                .ifPresent(present -> {
                    throw new CommandException(
                            MessageCode.KEY_NOT_STORED,
                            "the members have key " + address + " " + form(present) + ", so it cannot also be used "
                                    + form(key.threshold()) + ". Nothing was sent",
                            "To use the members' shares, give --public-key and --threshold " + present
                                    + ". If the shares were imported with a wrong threshold, follow the advice in the"
                                    + " status.");
                });
        if (key.wasTyped() && lacking(address).size() == reachable().size()) {
            throw new CommandException(
                    MessageCode.KEY_NOT_STORED,
                    "no reachable member has the key given in --public-key. The value is not used,"
                            + " because it could be a private key given by mistake",
                    Advice.of(
                            "For a key file, use --key. Otherwise add the device or the share under [providers] on a"
                                    + " member, and reload it before you repeat the command: ",
                            Remedy.run("reload")));
        }
        int count = report.holders().size();
        if (key.threshold() != null && key.threshold() > count) {
            throw new CommandException(
                    MessageCode.USAGE,
                    "the threshold " + key.threshold() + " is higher than the number of voting members with keys ("
                            + count + ")");
        }
        if (key.seed().isPresent() && key.threshold() == null) {
            lacking(address)
                    .forEach(holder -> give(holder, KeyPayload.whole(key.seed().get())));
        } else if (key.seed().isPresent() || key.isExpanded()) {
            split(key, address);
        } else {
            List<Holder> lacking = new ArrayList<>(lacking(address));
            if (key.share().isPresent()) {
                ownShare(key.share().get(), address);
                lacking.remove(report.asked());
            }
            if (!lacking.isEmpty() && key.share().isPresent()) {
                // Without the key's address, so that it is printed once for many keys.
                notes.add("Shares are missing on " + names(lacking) + ". Run this command there, with that member's"
                        + " own share.");
            } else if (!lacking.isEmpty()) {
                notes.add("Key " + address + " is not on " + names(lacking) + " yet. "
                        + (key.threshold() == null
                                ? "Add its device or file under [providers] there, and reload."
                                : "Run this command there with --key and that member's own share."));
            }
        }
    }

    /** Whether the asked member has another share of the key, which is in use or fits those of all other members. */
    private boolean hasNewerShare(KeyShare given, String address) {
        return report.asked()
                .holding(address)
                .filter(own -> own.index() > 0 && !isShare(own, given))
                .filter(own ->
                        report.enrolled().contains(address) || allFit(report, given.publicKey(), own.threshold()))
                .isPresent();
    }

    /** Whether a secret would leave this host, or this host would store a whole key. */
    boolean needsConfirmation() {
        return items.stream()
                .anyMatch(item -> !item.to().equals(report.asked()) || !ownShares.contains(item.address()));
    }

    private void ownShare(KeyShare share, String address) {
        if (!ownShares.add(address)) {
            return;
        }
        for (Holder holder : reachable()) {
            Optional<KeyHolding> held = holder.holding(address);
            if (holder.equals(report.asked())) {
                if (held.filter(own -> isShare(own, share)).isEmpty()) {
                    give(holder, KeyPayload.share(share, List.of(), null));
                }
            } else if (held.filter(other -> other.index() == share.index()).isPresent()) {
                throw new CommandException(
                        MessageCode.KEY_NOT_STORED,
                        holder.name() + " already has share " + share.index() + " of key " + address,
                        "Give each member its own share.");
            }
        }
    }

    private void split(GivenKey key, String address) {
        int threshold = key.threshold();
        List<Holder> holders = report.holders();
        for (Holder holder : holders) {
            if (holder.unreachable() != null) {
                throw new CommandException(
                        MessageCode.KEY_NOT_STORED,
                        "splitting a key needs every member with keys, but " + holder.name() + " is unreachable: "
                                + holder.unreachable() + ". Nothing was sent",
                        Advice.of("Start " + holder.name() + ", and repeat the command.")
                                .then(Remedy.startMember(holder.name())));
            }
        }
        notes.add("This host has seen the whole key " + address + ". Take the key file offline, or the shares will not"
                + " protect the key. If this host is already compromised, the key may have been stolen.");
        if (threshold == holders.size()) {
            notes.add(
                    "With threshold " + threshold + " of " + holders.size() + ", signing stops when one member fails.");
        }
        // A broken member can plant shares that only seem to fit. Those of an enrolled key may have been refreshed.
        if (report.enrolled().contains(address) && allFit(report, key.publicKey(), threshold)) {
            return;
        }
        // Never the id that another member reports: it could name an old split, of which a share was stolen.
        String id =
                report.asked().holding(address).map(KeyHolding::splitId).orElseGet(() -> RepeatableSplit.newId(random));
        List<KeyShare> shares = key.split(holders.stream().map(Holder::id).toList(), id);
        for (int i = 0; i < holders.size(); i++) {
            Holder holder = holders.get(i);
            Optional<KeyHolding> held = holder.holding(address);
            if (held.isEmpty()) {
                give(holder, KeyPayload.share(shares.get(i), shares, id));
            } else if (!isShare(held.get(), shares.get(i))) {
                throw new CommandException(
                        MessageCode.KEY_NOT_STORED,
                        holder.name() + " has " + held.get().place()
                                + " from a different split or a refresh, and shares are never mixed or"
                                + " overwritten. Nothing was sent",
                        Advice.of(
                                "If a split was interrupted, repeat it on the member where you started it. To use these shares"
                                        + " as they are, give --public-key instead of --key. If no chain has ever used these"
                                        + " shares, run " + Remedy.named("key delete " + address)
                                        + " on every member, and repeat the command. If a chain uses"
                                        + " the key, this shows how to repair a missing share: ",
                                Remedy.run("chain push").asOptional()));
            }
        }
    }

    /** Whether every member has its own share of one split. */
    static boolean allFit(KeyHoldersReport report, ConsensusPublicKey key, int threshold) {
        String address = ConsensusAddress.of(key).hex();
        Map<Integer, ByteString> points = new HashMap<>();
        for (Holder holder : report.holders()) {
            holder.holding(address)
                    .filter(held -> !held.publicShares().isEmpty())
                    .ifPresent(held -> points.put(
                            held.index(),
                            ByteString.copyFrom(
                                    HexFormat.of().parseHex(held.publicShares().getFirst()))));
        }
        return points.size() == report.holders().size() && Shares.fit(key, threshold, points);
    }

    /** Adds the key of a defined chain from the asked member's own files. One chain's problem does not stop the others. */
    void add(KeyHoldersReport.Chain chain) {
        String address = chain.address();
        for (Holder holder : receivers()) {
            holder.holding(address)
                    .flatMap(held -> conflict(holder, held, chain.threshold()))
                    .ifPresent(problems::add);
        }
        List<Holder> lacking = lacking(address);
        Optional<KeyHolding> own =
                report.asked().holding(address).filter(held -> held.problem() == null && held.threshold() == null);
        if (chain.threshold() != null
                && !lacking.isEmpty()
                && reachable().stream()
                                .filter(holder -> holder.holding(address)
                                        .filter(held -> held.index() > 0)
                                        .isPresent())
                                .count()
                        < chain.threshold()) {
            notes.add("Fewer than " + chain.threshold() + " reachable members have a share of " + chain.id()
                    + ", so no share can be repaired. Start the members that hold a share, or give each member its own"
                    + " share with chain "
                    + (chain.next() ? "rotate." : "add."));
        } else if (chain.threshold() != null) {
            prepareRepairs(address, chain.threshold(), chain.id());
        } else if (own.filter(KeyHolding::inFile).isPresent()) {
            lacking.forEach(holder -> add(new Item(holder, address, "whole key", null, chain.id())));
        } else if (own.isPresent() && !lacking.isEmpty()) {
            notes.add("The key of " + chain.id() + " is in " + own.get().place() + " and cannot be sent. Add the device"
                    + " under [providers] on " + names(lacking) + ", and reload there.");
        } else if (!lacking.isEmpty()) {
            List<Holder> having = reachable().stream()
                    .filter(holder ->
                            holder.holding(address).filter(KeyHolding::inFile).isPresent())
                    .toList();
            problems.add(report.asked().name() + " does not have the " + (chain.next() ? "next " : "") + "key of "
                    + chain.id()
                    + (having.isEmpty()
                            ? ", and no reachable member has it in a file; repeat chain "
                                    + (chain.next() ? "rotate" : "add") + " with --key and its key file"
                            : "; run this command on " + having.getFirst().name()));
        }
    }

    /** Adds a key that the asked member stores and no chain uses. No chain waits for it, so obstacles are only notes. */
    void addUnused(String address) {
        Optional<KeyHolding> own = report.asked().holding(address).filter(held -> held.problem() == null);
        if (own.isEmpty()) {
            return;
        }
        Integer threshold = own.get().threshold();
        List<KeyHolding> intact = new ArrayList<>();
        for (Holder holder : reachable()) {
            holder.holding(address).ifPresent(held -> {
                if (held.problem() == null) {
                    intact.add(held);
                } else {
                    notes.add(holder.name() + " does not get key " + address + ": " + held.problem() + ".");
                }
            });
        }
        if (intact.stream().anyMatch(held -> (held.threshold() == null) != (threshold == null))) {
            notes.add("Key " + address + " is not sent: some members have the whole key, and others have shares.");
        } else if (threshold == null) {
            if (own.get().inFile()) {
                lacking(address).forEach(holder -> add(new Item(holder, address, "whole key", null, null)));
            }
        } else if (intact.stream().filter(held -> held.index() > 0).count() >= threshold) {
            prepareRepairs(address, threshold, null);
        } else {
            notes.add("Fewer than " + threshold + " reachable members have a share of key " + address
                    + ", which no chain uses, so no share can be repaired.");
        }
    }

    /** @param chain null if no chain uses the key */
    private void prepareRepairs(String address, int threshold, String chain) {
        lacking(address).forEach(holder -> add(new Item(holder, address, "empty share file", null, chain)));
        receivers().stream()
                .filter(holder -> holder.holding(address)
                        .map(held -> held.threshold() != null && held.index() == 0)
                        .orElse(true))
                .forEach(holder -> repairs.merge(holder, threshold, Math::max));
    }

    private static Optional<String> conflict(Holder holder, KeyHolding held, Integer threshold) {
        if (held.problem() != null) {
            return Optional.of(
                    holder.name() + " cannot open its file of key " + held.address() + ": " + held.problem());
        }
        return (held.threshold() == null) == (threshold == null)
                ? Optional.empty()
                : Optional.of(holder.name() + " has key " + held.address() + " " + form(held.threshold()) + " in "
                        + held.place() + ", so it cannot also be used " + form(threshold));
    }

    private static String form(Integer threshold) {
        return threshold == null ? "as a whole key" : "as shares with threshold " + threshold;
    }

    private static boolean isShare(KeyHolding held, KeyShare share) {
        return held.index() == share.index()
                && held.publicShares()
                        .equals(List.of(
                                HexFormat.of().formatHex(share.publicShare().toByteArray())));
    }

    private void give(Holder holder, KeyPayload payload) {
        add(new Item(holder, ConsensusAddress.of(payload.key()).hex(), payload.what(), payload, null));
    }

    /** Several chains can have one key. */
    private void add(Item item) {
        if (items.stream()
                .noneMatch(
                        one -> one.address().equals(item.address()) && one.to().equals(item.to()))) {
            items.add(item);
        } else if (item.payload() != null) {
            item.payload().wipe();
        }
    }

    private List<Holder> reachable() {
        return report.holders().stream()
                .filter(one -> one.unreachable() == null)
                .toList();
    }

    private List<Holder> receivers() {
        return reachable().stream().filter(receives).toList();
    }

    private List<Holder> lacking(String address) {
        return receivers().stream()
                .filter(one -> one.holding(address).isEmpty())
                .toList();
    }

    private static String names(List<Holder> holders) {
        return holders.stream().map(Holder::name).collect(Collectors.joining(", "));
    }

    @Override
    public void close() {
        items.stream().map(Item::payload).filter(Objects::nonNull).forEach(KeyPayload::wipe);
    }
}
