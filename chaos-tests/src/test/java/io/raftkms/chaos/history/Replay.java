package io.raftkms.chaos.history;

import io.raftkms.chaos.chain.LiveChain;
import io.raftkms.chaos.chain.Sickness;
import io.raftkms.chaos.chain.SignatureBook;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster.Place;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.history.Operation.Result;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import tools.jackson.databind.JsonNode;

/** Runs one history from the first start of its cluster to the last check. */
final class Replay {
    private static final long FIRST_HEIGHT = 5_000;
    private static final String SICK = "sick";

    private final History history;
    private final Journal journal;
    private final Site site;
    private final Operator operator;
    private final SignatureBook book = new SignatureBook();
    private final Map<String, Validator> validators = new LinkedHashMap<>();
    private final List<String> lines = new ArrayList<>();
    /** The untouched chain may miss blocks up to this height, because of a fault or of work on the cluster. */
    private long troubled;

    /**
     * @param first the build that sets the cluster up; if it is not the newest, the history begins with an upgrade
     * @param directory with a short path, because unix sockets are created below it
     */
    Replay(History history, Program first, Program newest, Path directory) throws IOException {
        this(
                history,
                history.steps().stream()
                                .anyMatch(step -> step.mishap().sickness().isPresent())
                        ? List.of(SICK)
                        : List.of(),
                first,
                newest,
                directory);
    }

    /** @param others the names of further chains on which the cluster signs */
    Replay(History history, List<String> others, Program first, Program newest, Path directory) throws IOException {
        this.history = history;
        journal = new Journal(directory.resolve("transcript.txt"));
        site = new Site(newest, directory, history);
        int power = history.has(Trait.POWER_40) ? 40 : 10;
        int nodes = history.has(Trait.TWO_NODES) ? 2 : 1;
        create("quiet", 600, 10, 1, Duration.ZERO);
        create("a", 500, power, nodes, Duration.ZERO);
        create("b", 750, power, nodes, Duration.ZERO);
        create("c", 1000, 10, nodes, Duration.ZERO);
        for (String name : others) {
            create(name, 1000, 10, 1, Duration.ZERO);
        }
        if (history.has(Trait.IDLE_CHAIN)) {
            create("idle", 900, 10, 1, Duration.ofDays(30));
        }
        for (int more = 0; history.has(Trait.FORTY_CHAINS) && more < 36; more++) {
            create(
                    "x" + more,
                    (int) (500 * Math.pow(24, more / 35.0)),
                    10,
                    1,
                    Duration.ofDays(history.has(Trait.OLD_BUNDLE) ? 30 : 0));
        }
        Shell shell = new Shell(first, site, journal, List.copyOf(validators.values()));
        operator = new Operator(
                site,
                shell,
                new Changes(site, shell, journal),
                journal,
                new NodeLinks(site, shell),
                new FileChains(site, shell),
                new GivenKeys(site, shell),
                new Bundle(),
                List.copyOf(validators.values()),
                newest,
                new SplittableRandom(0));
    }

    private void create(String name, int blockMillis, int power, int nodes, Duration age) throws IOException {
        LiveChain.Settings settings = new LiveChain.Settings(
                name + "-1", Duration.ofMillis(blockMillis), power, FIRST_HEIGHT, nodes, age, name.hashCode());
        Validator validator = new Validator(settings, site.directory().resolve(name), book);
        validator.inFile = history.has(Trait.CHAINS_IN_FILE) && History.IN_FILE.contains(name);
        validators.put(name, validator);
    }

    /** The steps that have run, each with its result as a comment. */
    String text() {
        return history.layoutLine() + "\n" + String.join("\n", lines) + "\n";
    }

    /** What happens between the set-up and the end of a cluster. */
    @FunctionalInterface
    interface Plot {
        void play(Operator operator) throws Exception;
    }

    Journal run() throws Exception {
        return run(unused -> runSteps());
    }

    private void runSteps() throws Exception {
        if (!operator.shell().program.equals(operator.newest())) {
            run(new Step(Operation.UPGRADE, "", Mishap.NONE, 0));
        }
        boolean keepsBundle =
                history.steps().stream().anyMatch(step -> step.operation() == Operation.RECOVER_FROM_OLD_BUNDLE);
        for (Step step : history.steps()) {
            if (keepsBundle) {
                operator.bundle().renewIfUseless(operator);
            }
            run(step);
        }
        journal.note("==== the last checks");
        Settling.settle(operator);
        for (Member member : site.members()) {
            StatusClaims.crash(operator, member);
        }
        Settling.settle(operator);
        StatusClaims.checkPauses(operator, site.status());
        MissedClaims.check(operator);
        operator.keys().check();
    }

    Journal run(Plot plot) throws Exception {
        try (site;
                NodeLinks links = operator.links()) {
            setUp(links);
            plot.play(operator);
        } catch (Finding.Fatal fatal) {
            journal.found(fatal.finding());
        } catch (IOException | RuntimeException failed) {
            StringWriter trace = new StringWriter();
            failed.printStackTrace(new PrintWriter(trace));
            journal.found(new Finding(Check.LIVENESS, "the history broke off", trace.toString()));
        } finally {
            validators.values().forEach(Validator::close);
        }
        for (SignatureBook.Conflict conflict : book.conflicts()) {
            if (conflict.acrossReset()) {
                journal.exclude("heights signed again after a testnet's reset");
            } else {
                journal.found(new Finding(Check.SAFETY, "double signature", conflict.toString()));
            }
        }
        return journal;
    }

    private void setUp(NodeLinks links) throws Exception {
        List<Validator> outside = List.of(validators.get("b"), validators.get("c"));
        for (Validator validator : outside) {
            validator.chain.start();
            validator.startOwnSigner();
        }
        List<Place> places = site.newPlaces(history.has(Trait.ONE_MEMBER) ? 1 : 3);
        Path made = site.newPath("cluster");
        operator.shell()
                .run("cluster init --out " + made + Site.memberOptions(places) + NewClusters.inviting(operator))
                .required();
        NewClusters.install(operator, places, made);
        site.members().forEach(member -> member.become(operator.shell().program));
        operator.fileChains().install(operator.validators());
        if (history.has(Trait.AUDIT_BLOCKED)) {
            for (Member member : site.members()) {
                // A file in the directory's place fails every write, like a full volume, and needs no mount.
                Files.createFile(member.data().resolve("audit"));
            }
        }
        site.startAll();
        links.setUp(operator);
        for (Validator validator : validators.values()) {
            if (validator.inFile) {
                validator.custody = Custody.PREPARED;
                operator.keys().add(validator, validator.key);
            }
            if (outside.contains(validator)) {
                Files.copy(validator.state, validator.staleState);
            } else {
                signFromGenesis(validator);
            }
        }
        Validator idle = validators.get("idle");
        if (idle != null) {
            Patience.within(Patience.LONG, () -> idle.chain.lastVotedHeight() > FIRST_HEIGHT + 5);
            idle.idle = true;
            idle.chain.jail();
            idle.chain.catchUpToNow();
        }
        Settling.settle(operator);
    }

    private void signFromGenesis(Validator validator) throws Exception {
        if (!validator.inFile) {
            String add = "chain add " + validator.id() + operator.giving(validator.key)
                    + operator.links().options(validator);
            // On a busy machine a member may answer too late. The command then asks to be repeated.
            Patience.within(Patience.LONG, () -> !prepare(add).text().contains("did not receive a key"));
            operator.keys().add(validator, validator.key);
            // The next command may run on a follower, which learns of the chain a moment after the leader.
            Patience.within(
                    Patience.LONG,
                    () -> site.running().stream()
                            .allMatch(member -> Site.read(member, "/v1/definitions")
                                    .path("chains")
                                    .findValuesAsString("id")
                                    .contains(validator.id())));
        }
        // A takeover waits some seconds for a block of a chain that has not begun, so only one chain gets one.
        boolean takeOver = !validator.inFile && validator == validators.get("a");
        prepare((takeOver ? "chain take-over --no-wait " : "state init --chain-id ") + validator.id()
                + " --new-chain --initial-height " + FIRST_HEIGHT);
        validator.custody = Custody.INSIDE;
        validator.chain.useRemoteSigner();
        validator.chain.start();
    }

    /** Runs a command of the set-up. It gets the checks and repetitions of a step only if it fails. */
    private Reply prepare(String line) throws Exception {
        Reply reply = operator.shell().run(operator.anyMember(), line);
        return reply.ok() ? reply : operator.change(line).required();
    }

    private void run(Step step) throws Exception {
        journal.note("==== " + step);
        lines.add(step.toString());
        Operator now = operator.picking(step.pick());
        Validator quiet = validators.get("quiet");
        boolean isolated = step.operation().isOnChain()
                && step.operation().commands() > 0
                && !step.mishap().isInCluster()
                && Patience.within(Patience.SHORT, () -> quiet.chain.lastVotedHeight() > troubled);
        long missed = quiet.chain.missed();

        List<Member> down = new ArrayList<>();
        if (step.mishap() == Mishap.MEMBER_DOWN && site.members().size() > 1) {
            down.add(site.members().get(step.pick() % site.members().size()));
            down.get(0).stop();
            site.awaitAgreement();
            journal.note("stopped " + down.get(0).name());
            journal.count("fault: " + Words.of(step.mishap()));
        }
        Optional<Sickness> sickness = step.mishap().sickness();
        Validator sick = validators.get(SICK);
        boolean sickVoted = sickness.isPresent() && sick.votesWithin(Patience.SHORT);
        if (sickness.isPresent()) {
            long before = sick.chain.symptoms();
            sick.chain.fallSick(sickness.get());
            if (Patience.within(Patience.SHORT, () -> sick.chain.symptoms() > before)) {
                journal.count("fault: " + Words.of(step.mishap()));
            }
        }
        now.changes().expect(step, now.random());
        Result result = step.operation().run(now, validators.get(step.chain()));
        now.changes().calm();
        journal.count(Histories.countOf(step.operation(), result));
        lines.set(lines.size() - 1, "%-64s # %s".formatted(step, Words.of(result)));

        for (Member member : site.members()) {
            if (!member.isAlive() && !down.contains(member)) {
                throw new Finding.Fatal(
                        Check.LIVENESS, "a member exited", member.process().logTail(10));
            }
        }
        site.startAll();
        if (!step.operation().isOnChain() || step.mishap().isInCluster()) {
            troubled = quiet.chain.height() + 1;
        }
        if (isolated
                && result != Result.SKIPPED
                && (!quiet.votesWithin(Patience.LONG) || quiet.chain.missed() > missed)) {
            journal.found(new Finding(
                    Check.ISOLATION, "vote lost during " + Words.of(step.operation()), quiet.chain.describe()));
        }
        if (sickness.isPresent()) {
            sick.chain.heal();
            if (sickVoted && !sick.votesWithin(Patience.LONG)) {
                journal.found(
                        new Finding(Check.LIVENESS, "no vote after " + Words.of(step.mishap()), sick.chain.describe()));
            }
        }
        JsonNode status = site.status();
        validators.values().forEach(validator -> requireCustody(step, validator, status));
        StatusClaims.checkSigning(
                now,
                Optional.ofNullable(validators.get(step.chain()))
                        .filter(struck -> step.operation().commands() == 0));
    }

    /** Whatever fault a command met, its success must mean what it means without the fault. */
    private static void requireCustody(Step step, Validator validator, JsonNode status) {
        String state = Site.enrolment(status, validator).path("state").asString("sealed");
        boolean agrees = switch (validator.custody) {
            case OUTSIDE, PREPARED -> state.equals("sealed");
            case PAUSED -> state.equals("paused");
            // The cluster may pause a key by itself. StatusClaims checks the reason, and Settling the advice.
            case INSIDE -> !state.equals("sealed");
        };
        if (!agrees) {
            throw new Finding.Fatal(
                    Check.REPEATS,
                    "key is " + state + " after " + Words.of(step.operation()),
                    "the operator takes " + validator.id() + " to be " + Words.of(validator.custody));
        }
    }
}
