package io.raftkms.signer.operator.growth;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.Sha256;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ExportReport;
import io.raftkms.signer.admin.api.ExportRequest;
import io.raftkms.signer.admin.api.GrowthReport;
import io.raftkms.signer.admin.api.GrowthRequest;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Grows a cluster of one: writes the new homes, seals the keys, and records where they were sealed. The member decides
 * which keys are moved. A run continues where an earlier one was interrupted.
 */
@NullMarked
public final class ClusterGrowth {
    /**
     * @param directory of the new homes
     * @param validators addresses of validator nodes that differ for the new members
     * @param prepare whether to stop before anything is sealed
     * @param neverUsedElsewhere whether keys that are sealed already may move
     */
    public record Request(
            Path directory,
            List<MemberPlan> members,
            Map<String, String> validators,
            boolean prepare,
            boolean neverUsedElsewhere) {}

    /** @param sealed empty as long as the old member still signs */
    public record Grown(Growth growth, Optional<HandoverKeys> sealed) {}

    private final Environment environment;
    private final Configuration configuration;
    private final Request request;
    private final Path directory;
    private final GrowthHomes homes;
    private final Handover handover;

    public ClusterGrowth(Environment environment, Configuration configuration, Request request) {
        this.environment = environment;
        this.configuration = configuration;
        this.request = request;
        this.directory = request.directory();
        this.homes = new GrowthHomes(environment, configuration, request.members(), request.validators());
        this.handover = new Handover(directory);
    }

    /**
     * Fails with {@link CommandException}.
     *
     * @param confirm gets the old cluster and the keys that will be sealed, and fails unless the operator agrees
     */
    public Grown run(BiConsumer<ClusterReport, List<KeyReport>> confirm, PrintWriter err) {
        Optional<Growth> before = Growth.in(directory);
        before.ifPresent(growth -> growth.requireMembers(directory, request.members()));
        Optional<HandoverKeys> done = before.flatMap(growth -> handover.handedOver());
        try (MemberConnection connection = new MemberConnection(configuration, environment.poller(), err)) {
            if (done.isPresent()) {
                requireUnchanged(connection, before.orElseThrow(), done.get());
                done.get().requireFresh(environment.clock().instant());
                return new Grown(before.orElseThrow(), done);
            }
            ClusterReport old = connection.awaitLeader();
            requireAlone(old);
            Growth planned = before.orElseGet(() -> homes.plan(old));
            planned.requireMadeFor(directory, old.clusterId(), Growth.ownerIn(old));
            List<KeyReport> keys = plan(connection, planned).moved();
            if (!request.prepare()) {
                confirm.accept(old, keys);
            }
            Growth growth = before.orElseGet(
                    () -> homes.write(planned, directory, connection.ledger().keys()));
            return alone(() -> {
                homes.copyPushedKeys(growth, directory, line -> {
                    err.println(line);
                    err.flush();
                });
                return new Grown(
                        growth,
                        request.prepare()
                                ? Optional.empty()
                                : handover.handedOver().or(() -> Optional.of(seal(connection, growth))));
            });
        }
    }

    /** Checks this with the old member if it still runs, as it does until the operator has read the next steps. */
    private void requireUnchanged(MemberConnection connection, Growth growth, HandoverKeys keys) {
        try {
            ClusterReport old = connection.status();
            growth.requireMadeFor(directory, old.clusterId(), Growth.ownerIn(old));
            requireStillSealed(connection, keys);
        } catch (CommandException e) {
            if (e.failures().get(0).code() != MessageCode.MEMBER_NOT_RUNNING) {
                throw e;
            }
        }
    }

    /** Waits for any other run on this directory, which writes the same temporary files. */
    private Grown alone(Supplier<Grown> step) {
        Path record = directory.resolve(Growth.FILE);
        try (FileChannel channel = FileChannel.open(record, StandardOpenOption.WRITE)) {
            channel.lock();
            return step.get();
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN, record + " cannot be locked: " + Text.reason(e), e);
        }
    }

    private static void requireAlone(ClusterReport old) {
        if (old.members().size() != 1) {
            throw new CommandException(
                    MessageCode.GROWTH_REFUSED,
                    "cluster " + old.clusterId() + " already has "
                            + old.members().size() + " members; to add a member, use `" + Remedy.named("cluster add")
                            + "`");
        }
        if (old.members().get(0).facts() == null) {
            throw new CommandException(MessageCode.GROWTH_REFUSED, "the member does not report its keys");
        }
    }

    /**
     * Returns the keys that will be moved.
     *
     * @throws CommandException naming the first key that cannot be moved; nothing has changed then
     */
    private GrowthReport plan(MemberConnection connection, Growth growth) {
        Set<Growth.Key> begun = connection.ledger().keys().stream()
                .filter(handover::intendedToSeal)
                .map(key -> new Growth.Key(key.chainId(), key.publicKey()))
                .collect(Collectors.toSet());
        List<GrowthRequest.Key> keys = growth.keys().stream()
                .map(key -> new GrowthRequest.Key(key.chainId(), key.publicKey(), begun.contains(key)))
                .toList();
        return connection.call(AdminRoute.PLAN_GROWTH, new GrowthRequest(keys, request.neverUsedElsewhere()));
    }

    /** The plan has accepted the mark of a sealed key, which cannot change any more. */
    private static ExportRequest export(KeyReport key) {
        return new ExportRequest(
                key.chainId(), key.publicKey(), "filepv", true, key.state().equals(KeyReport.SEALED));
    }

    /**
     * Checks that no key was unsealed since the handover. Such a key signs here again, above the position that was
     * handed over.
     *
     * @throws CommandException {@code GROWTH_OTHER_DIRECTORY} if a key is no longer sealed where it was handed over
     */
    private static void requireStillSealed(MemberConnection connection, HandoverKeys handedOver) {
        List<KeyReport> now = connection.ledger().keys();
        for (Handover.Key key : handedOver.keys()) {
            if (now.stream().noneMatch(one -> isSealedAt(one, key))) {
                throw new CommandException(
                        MessageCode.GROWTH_OTHER_DIRECTORY,
                        "the key of chain " + key.chainId() + " was unsealed after it was handed over at "
                                + Text.mark(key.mark()) + ": do not use the files from that handover");
            }
        }
    }

    private static boolean isSealedAt(KeyReport now, Handover.Key handedOver) {
        boolean sameMark = handedOver.mark().height() == 0
                ? now.mark().height() == 0
                : now.mark().equals(handedOver.mark());
        return now.chainId().equals(handedOver.chainId())
                && now.publicKey().equals(handedOver.publicKey())
                && now.state().equals(KeyReport.SEALED)
                && sameMark;
    }

    /**
     * Seals the keys one after the other, which cannot be undone. Repeating what an earlier run did has the same effect.
     */
    private HandoverKeys seal(MemberConnection connection, Growth growth) {
        List<ChainDefinition> chains = homes.definitions();
        // Planned again, because a key may have been sealed or paused while the command waited for the answer.
        GrowthReport plan = plan(connection, growth);
        List<Handover.Key> done = new ArrayList<>();
        try {
            for (KeyReport key : plan.moved()) {
                handover.recordIntentToSeal(key);
                ExportReport sealed = connection.call(AdminRoute.EXPORT, export(key));
                done.add(new Handover.Key(
                        key.chainId(),
                        key.publicKey(),
                        sealed.mark(),
                        handover.write(key, sealed.content()).toString(),
                        Sha256.hex(sealed.content())));
            }
            // A node's request can lower the trust in a mark until the seal. No file can be imported before the finish.
            plan(connection, growth);
            return handover.finish(growth.clusterId(), done, chains, plan.sealed());
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN,
                    "the sealed state could not be written: " + Text.reason(e)
                            + ". Nothing is lost. Fix the cause, then run the same command again",
                    e);
        }
    }
}
