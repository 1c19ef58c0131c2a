package io.raftkms.consensus.model;

import java.util.Optional;
import java.util.Set;

/** The model of a cluster with three members, one key and two validator nodes. */
final class ClusterSpec implements Spec<ClusterState> {
    private final Setup setup;
    private final Remembered remembered;
    private final RaftSteps raft;
    private final SigningSteps signing;
    private final DiskSteps disks;
    private final HelloSteps hello;
    private final Encoding encoding;

    ClusterSpec(Bounds bounds, Set<Safeguard> removed, Set<Integer> promises) {
        setup = new Setup(bounds, removed, promises);
        encoding = new Encoding(bounds.has(Bounds.Option.OWN_FILES) || bounds.has(Bounds.Option.HELLO));
        OwnFiles files = new OwnFiles(setup);
        Applying applying = new Applying(setup, files);
        remembered = new Remembered(setup);
        raft = new RaftSteps(setup, applying, remembered);
        signing = new SigningSteps(setup, applying);
        hello = new HelloSteps(setup, files, remembered);
        disks = new DiskSteps(setup, files, hello);
    }

    /** The cluster is formed and nobody has voted. Everything reserved in the ledger's history was released. */
    @Override
    public ClusterState initial() {
        MemberState[] members = new MemberState[ClusterState.MEMBERS];
        for (int i = 0; i < members.length; i++) {
            members[i] = new MemberState();
            members[i].log = setup.firstLog;
            members[i].disk = setup.firstLog;
            members[i].formed = setup.bounds.has(Bounds.Option.HELLO) ? 1 : 0;
        }
        if (setup.bounds.has(Bounds.Option.HELLO)) {
            members[0].victim = 1;
            members[0].starts = 1;
            members[1].known[0] = remembered.first();
            members[2].known[0] = remembered.first();
        }
        ClusterState state = new ClusterState(members);
        state.released = setup.ledgers.held(0);
        for (Wish wish : setup.bounds.wishes()) {
            if (setup.ledgers.guessAt(0, wish).isPresent()) {
                // The first member has made the guess, and has signed nothing yet.
                members[0].guesser = 1;
                members[0].guesses = 1;
                state.runs = 1;
                state.released &= ~wish.bit();
            }
        }
        for (Wish wish : setup.bounds.wishes()) {
            // No higher position can ever be released, so every request for this one is in time.
            boolean highest =
                    setup.bounds.wishes().stream().allMatch(other -> other.at().compareTo(wish.at()) <= 0);
            state.askedInTime |= highest ? wish.bit() : 0;
        }
        return state;
    }

    @Override
    public void steps(ClusterState from, Steps<ClusterState> to) {
        raft.of(from, to);
        signing.of(from, to);
        disks.of(from, to);
        hello.of(from, to);
    }

    @Override
    public Optional<String> broken(ClusterState state) {
        return Promises.broken(setup, state);
    }

    @Override
    public void encode(ClusterState state, Bytes to) {
        encoding.encode(state, to);
    }

    @Override
    public ClusterState decode(byte[] encoded) {
        return encoding.decode(encoded);
    }
}
