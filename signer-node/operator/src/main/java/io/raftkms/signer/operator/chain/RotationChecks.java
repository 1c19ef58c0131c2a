package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.KeyTable;
import io.raftkms.signer.home.definitions.ChainChanges;
import io.raftkms.signer.home.definitions.ResolvedChain;
import io.raftkms.signer.marks.rpc.Commit;
import io.raftkms.signer.marks.rpc.ValidatorSet;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.rpc.ChainReading;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What must hold before an operator sends the transaction of a rotation, which no chain can take back. Every method fails
 * with {@link CommandException}.
 */
record RotationChecks(MemberConnection connection, ChainDefinition chain) {
    /** A new leader needs a moment for its first RPC call, and a member for opening a key. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** Only RPC tells the cluster when to switch. The leader's view counts: this host may reach other nodes. */
    void requireRpc() {
        Advice advice = Advice.of(
                "Set the RPC address of a node of this chain, preferably the validator's own node"
                        + (chain.relays().isEmpty() ? ": " : ". Use --relay-rpc, or run: "),
                Remedy.run("chain set").with(chain.id(), "--rpc", Placeholder.URL));
        boolean configured =
                !ResolvedChain.of(connection.configuration(), chain).rpc().isEmpty();
        ClusterReport status = configured
                ? await(report ->
                        observed(report).filter(RotationChecks::answers).isPresent())
                : connection.status();
        Optional<ChainObservation> seen = observed(status);
        if (seen.isEmpty()) {
            throw new CommandException(
                    MessageCode.ROTATION_REFUSED,
                    chain.id() + " has no RPC address, so the cluster cannot detect when the chain changes the key",
                    advice);
        }
        if (!answers(seen.get())) {
            throw new CommandException(
                    MessageCode.ROTATION_REFUSED,
                    "the leader cannot read " + chain.id()
                            + " through RPC, so it cannot detect when the chain changes the key: "
                            + Objects.requireNonNullElse(seen.get().trouble(), "no answer yet"),
                    Advice.of("Fix the node and repeat the command. ", advice));
        }
    }

    /** The cluster defines the other chains' keys only in part, so this also looks at what the members have opened. */
    void requireOnNoOtherChain(ConsensusPublicKey key) {
        connection.status().answering().stream()
                .flatMap(member -> member.facts().keys().stream())
                .filter(held ->
                        held.publicKey().equals(key.hex()) && !held.chainId().equals(chain.id()))
                .findFirst()
                .ifPresent(held -> {
                    throw ChainChanges.keyInUse(key, held.chainId());
                });
    }

    /** The chain can contradict the operator's word that a key has never signed. It cannot prove that word. */
    void requireNoSigner(ConsensusPublicKey key, Clock clock, Consumer<String> say) {
        String address = ConsensusAddress.of(key).hex();
        String present = ConsensusAddress.of(chain.key().publicKey()).hex();
        Optional<String> why;
        try {
            why = ChainReading.of(connection, chain.id(), RpcAddresses.NONE, clock, say)
                    .require(rpc -> {
                        Commit commit = rpc.commit(rpc.current().height());
                        ValidatorSet validators = rpc.validators(commit);
                        if (commit.signers().contains(address)) {
                            return Optional.of("has signed block " + commit.height() + " of " + chain.id());
                        }
                        return validators.contains(address) && validators.contains(present)
                                ? Optional.of("belongs to another validator of " + chain.id())
                                : Optional.empty();
                    });
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.ROTATION_REFUSED,
                    "this host cannot check the key against " + chain.id() + ": " + e.getMessage(),
                    "Repeat the command, or run it on another member.");
        }
        why.ifPresent(use -> {
            throw new CommandException(
                    MessageCode.ROTATION_REFUSED,
                    "key " + address + " " + use,
                    "A rotation needs a key that has never signed. To move a key from another signer, remove the chain,"
                            + " add it with that key, and take it over.");
        });
    }

    /** Ends a dry run as {@link #requireUsableEverywhere} would end the real run. */
    void requireAllReached(KeyPush.Result planned) {
        List<String> lacking = Stream.concat(
                        planned.unreachable().stream(),
                        planned.repairs().stream().map(KeyPush.Repair::member))
                .toList();
        if (!lacking.isEmpty()) {
            throw new CommandException(
                    MessageCode.ROTATION_NOT_READY,
                    "the new key of " + chain.id() + " would be missing on " + String.join(", ", lacking),
                    Advice.of("Start all members, repair any missing share, and repeat the command.")
                            .then(planned.unreachable().stream()
                                    .map(Remedy::startMember)
                                    .toList()));
        }
    }

    /**
     * Waits until every voter with keys can sign with the next key.
     *
     * @param pushed the members that the push has asked
     * @throws CommandException {@code ROTATION_NOT_READY}, naming the members that cannot
     */
    void requireUsableEverywhere(KeyId next, KeyPush.Result pushed) {
        List<String> unreachable = pushed.unreachable();
        List<String> holders = pushed.members().stream()
                .map(KeyPush.Receiver::name)
                .filter(name -> !unreachable.contains(name))
                .toList();
        Function<ClusterReport, List<String>> lacking = report -> {
            KeyTable.Row key = report.assessment()
                    .keys()
                    .row(next.chainId(), next.publicKey().hex());
            return holders.stream()
                    .filter(name -> !key.working().contains(name))
                    .toList();
        };
        boolean hopeless = !unreachable.isEmpty() || !pushed.repairs().isEmpty();
        List<String> unusable = hopeless
                ? List.of()
                : lacking.apply(await(report -> lacking.apply(report).isEmpty()));
        if (hopeless || !unusable.isEmpty()) {
            String cause = !unreachable.isEmpty()
                    ? "there is no answer from " + String.join(", ", unreachable)
                    : hopeless
                            ? "a member lacks its share"
                            : "the key is missing or unusable on " + String.join(", ", unusable);
            throw new CommandException(
                    MessageCode.ROTATION_NOT_READY,
                    "the rotation of " + chain.id() + " to key " + ConsensusAddress.of(next.publicKey())
                            + " is pending, but " + cause + ". Do not send the transaction yet",
                    Advice.of(
                                    "Fix the cause, and repeat the command. The command keeps the same new key, and prints the"
                                            + " transaction. To see why a member cannot use a key, run: ",
                                    Remedy.run("cluster status").asOptional())
                            .then(unreachable.stream().map(Remedy::startMember).toList()));
        }
    }

    private Optional<ChainObservation> observed(ClusterReport report) {
        return report.answering().stream()
                .flatMap(member -> member.facts().chains().observed().stream())
                .filter(one -> one.chainId().equals(chain.id()))
                .findFirst();
    }

    private static boolean answers(ChainObservation seen) {
        return seen.trouble() == null && seen.height() != null;
    }

    /** The first status that fits, or the last one. */
    private ClusterReport await(Predicate<ClusterReport> fits) {
        Poller.Wait wait = connection.poller().start(PATIENCE);
        ClusterReport report = connection.awaitLeader();
        while (!fits.test(report) && wait.again()) {
            report = connection.awaitLeader();
        }
        return report;
    }
}
