package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.signer.admin.api.OtherChain;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.api.StopOrder;
import io.raftkms.signer.admin.report.ChainIdMismatch;
import io.raftkms.signer.admin.report.DefinedChain;
import org.jspecify.annotations.NullMarked;

/** The ways on after a takeover was refused. */
@NullMarked
record TakeOverAdvice(Proposal proposal) {
    Remedy takeOver() {
        return Remedy.run("chain take-over").with(id());
    }

    Remedy withHeight() {
        return takeOver().with("--old-signer-stopped", "--height", Placeholder.HEIGHT);
    }

    Remedy withState() {
        return takeOver().with("--state", Placeholder.STATE_FILE);
    }

    Remedy withExport() {
        return Remedy.run("state import")
                .chain(id())
                .with("--never-used-elsewhere", Placeholder.FILE)
                .onLeader()
                .asOptional();
    }

    /** A sealed key may have had no other signer, as after a rename that was called off. */
    Advice withFile(String introduction) {
        Advice advice = Advice.of(
                        introduction + "stop the old signer. " + StopOrder.NODE_FIRST
                                + " Then copy the signer's state file, and run: ",
                        withState().withIf(proposal.has(Statement.NO_TERMINAL), "--old-signer-stopped"))
                .after(Remedy.stopOtherSigner(id()));
        return proposal.before.filter(KeyState::sealed).isEmpty()
                ? advice
                : Advice.of(
                        advice,
                        "\nIf no other signer has used the key since its seal, import the file that this cluster wrote at the seal: ",
                        withExport());
    }

    Advice afterMayHalt() {
        Advice withFile = withFile(
                "This takeover needs a state file, and also --chain-waits if the chain is halted by then. So ");
        return proposal.before.isPresent()
                ? withFile
                : Advice.of(
                        withFile,
                        "\nIf that file is lost, repeat the first command on a terminal, and type \"" + Statement.LOST
                                + "\".",
                        proposal.guards.isBeforeFirstBlock() ? ifNew() : ifLostAndNeeded());
    }

    Advice afterEmptyFile() {
        return Advice.of(
                "A node resets its own state file while it uses a remote signer. Give the file of the signer that used the key last.",
                ifNew(),
                ifLostAndNeeded(),
                "\nOtherwise run this on a terminal, without the file: ",
                takeOver().with("--old-signer-stopped").asOptional());
    }

    /** A wrong port is more likely than a node without RPC, and is no reason to stop a signer that runs. */
    Advice afterRpcFailure() {
        return Advice.of(
                ChainIdMismatch.KEEP_SIGNER,
                otherNode(),
                "If the old signer is already stopped, and the chain goes on without it, run: ",
                withHeight().asOptional(),
                "\n",
                withFile("Only if the chain needs this validator, or no node of the chain can serve RPC, ")
                        .map(Remedy::asOptional),
                ifLostAndNeeded());
    }

    Advice afterMissingVotes() {
        Remedy byHeight = proposal.intent.takeOver()
                ? withHeight()
                : Remedy.run("state init").chain(id()).with("--height", Placeholder.HEIGHT);
        return Advice.of(
                withFile("Only the old signer's state file shows how far the key has signed. So "),
                "\nA script must add --ignore-rpc if that file is more than ten blocks above the chain."
                        + "\nIf the chain was not rolled back or restarted since the key's last vote, stop the old signer, and use this"
                        + " override with the chain's newest block: ",
                byHeight.with("--not-rolled-back").asOptional(),
                "\nIf it was, and the state file is lost, give the greatest height that the chain ever had instead. Then add"
                        + " --ignore-rpc, because the validator misses every block up to that height.");
    }

    Advice afterMismatch(ChainProbe.Mismatch mismatch) {
        OtherChain seen = mismatch.seen();
        if (!DefinedChain.isIn(proposal.facts.ledger(), id())) {
            return Advice.of("Correct the chain id in raftkms.toml, or the RPC address.");
        }
        return proposal.chain.hasGivenNodes()
                ? new ChainIdMismatch(id(), seen.reported(), mismatch.configured())
                        .beforeTakeOver(Advice.of("give a node of " + id() + " with --rpc."))
                : ChainIdMismatch.ofRpc(id(), seen, mismatch.configured());
    }

    /**
     * A mark that only RPC can confirm would keep such a chain halted for good. Empty for a key that the ledger has, and if
     * only {@code --rpc} shows the chain: {@code state init} would then read no node.
     */
    Advice ifLostAndNeeded() {
        if (proposal.before.isPresent() || !proposal.chain.hasRpc() || proposal.chain.hasGivenNodes()) {
            return Advice.NONE;
        }
        return Advice.of(
                "\nIf the chain needs this validator and the state file is lost, stop the old signer permanently. "
                        + StopOrder.NODE_FIRST + " Run this with the"
                        + " chain's newest block or, after a rollback, with the greatest height that it ever had. Then start the"
                        + " node, and follow the status: ",
                Remedy.run("state init")
                        .chain(id())
                        .with("--height", Placeholder.HEIGHT)
                        .asOptional());
    }

    Advice ifNew() {
        return Advice.of(
                "\nIf the chain has no block, and the key has never signed under this chain id, use this override with the"
                        + " initial_height of the genesis file: ",
                takeOver()
                        .with("--new-chain", "--initial-height", Placeholder.NUMBER)
                        .asOptional());
    }

    Advice otherNode() {
        Remedy set = Remedy.run("chain set").with(id()).asOptional();
        return proposal.chain.usesRelays()
                ? Advice.of(
                        "The node must serve RPC on 127.0.0.1 of the relay's host. In a container, it must listen on"
                                + " 0.0.0.0, and the port must be published on 127.0.0.1 only.\nIf the RPC has another port, run: ",
                        set.with("--relay-rpc", Placeholder.NUMBER),
                        "\nTo read another node, run: ",
                        set.with("--rpc", Placeholder.URL),
                        "\n")
                : Advice.of("Give another node with --rpc. ");
    }

    private String id() {
        return proposal.key.chainId();
    }
}
