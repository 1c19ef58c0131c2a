package io.raftkms.chaos.history;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster.Place;
import io.raftkms.chaos.history.Operation.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Moves all keys into a new cluster, by recovery after a loss. */
final class NewClusters {
    /** How the operator has fenced an old member. */
    static final String FENCING = "stopped-and-locked-away";

    private static final String RETURN = "state recover --yes";

    private NewClusters() {}

    /** The option of {@code cluster init} and {@code cluster recover} that the layout asks for. */
    static String inviting(Operator operator) {
        return invites(operator) ? " --invite" : "";
    }

    /** Brings the members of a new cluster to their hosts. */
    static void install(Operator operator, List<Place> places, Path made) throws IOException, InterruptedException {
        if (invites(operator)) {
            Invitations.joinAll(operator, places, made);
        } else {
            operator.site().installAll(places, made);
        }
    }

    /** A released build cannot invite. */
    private static boolean invites(Operator operator) {
        return operator.site().has(Trait.INVITED) && operator.shell().program.equals(operator.newest());
    }

    /** Two members are lost. */
    static Result recover(Operator operator) throws Exception {
        operator.site().startAll();
        Member survivor = operator.anyMember();
        return recover(operator, " --survivor " + survivor.home(), Optional.of(survivor));
    }

    /** All members are lost, some votes after the last bundle was exported. */
    static Result recoverFromBundle(Operator operator) throws Exception {
        operator.bundle().export(operator);
        return recoverFromOldBundle(operator);
    }

    /** All members are lost, and the bundle can be as old as the history. */
    static Result recoverFromOldBundle(Operator operator) throws Exception {
        Site site = operator.site();
        Bundle bundle = operator.bundle();
        operator.journal().count("recoveries from a bundle that is " + bundle.age() + " steps old");
        operator.validators().get(0).votesWithin(Patience.SHORT);
        return recover(
                operator,
                bundle.restore(operator.validators())
                        + site.members().stream()
                                .map(site::place)
                                .map(old -> " --old-member " + old.name() + "=127.0.0.1:"
                                        + old.ports().raft() + "," + old.ports().peer())
                                .collect(Collectors.joining()),
                Optional.empty());
    }

    private static Result recover(Operator operator, String sources, Optional<Member> survivor) throws Exception {
        Site site = operator.site();
        // One share gives no key, and a member may have been down when a key was sent.
        boolean carried = survivor.isPresent() && operator.keys().surviveOn(survivor.get());
        StringBuilder command = new StringBuilder("cluster recover --old-ca " + site.ca.resolve("ca.pem") + sources);
        for (Member member : site.members()) {
            site.lose(member);
            command.append(" --fenced ").append(member.name()).append("=" + FENCING);
        }
        if (!carried) {
            operator.keys().forgetAll();
            Path backups = Files.createDirectory(site.newPath("backups"));
            for (Validator validator : operator.validators()) {
                Files.copy(
                        validator.given.file(),
                        backups.resolve(validator.id() + ".json"),
                        StandardCopyOption.COPY_ATTRIBUTES);
                if (validator.isInCluster()) {
                    operator.keys().add(validator, validator.given);
                }
            }
            command.append(" --keys ").append(backups);
        }
        List<Place> places = site.newPlaces(3);
        Path made = Files.createDirectory(site.newPath("recovery")).resolve("new");
        command.append(Site.memberOptions(places))
                .append(" --out ")
                .append(made)
                .append(inviting(operator));
        Reply recovery = operator.changes().runOffline(command.toString()).required();
        install(operator, places, made);
        if (survivor.isEmpty()) { // A bundle does not contain raftkms.toml.
            operator.fileChains().install(operator.validators());
        }
        site.startAll();
        Map<String, Path> relays = survivor.isPresent()
                ? operator.links().admittedHomes()
                : operator.bundle().relays();
        operator.links().move(operator, recovery, relays);
        StatusClaims.checkUnfinishedRecovery(operator);
        operator.validators().forEach(validator -> validator.wasReset |= validator.wasLowered);
        if (site.has(Trait.FORTY_CHAINS)) {
            finishInTime(operator);
        } else {
            operator.change(RETURN).required();
        }
        if (operator.links().bringInUnknown(operator, relays)) {
            operator.change(RETURN).required();
        }
        operator.keys().check();
        return Settling.settle(operator);
    }

    /** Each chain must vote within five of its blocks plus 15 s after the last command. */
    private static void finishInTime(Operator operator) throws Exception {
        Map<Validator, Long> down = new HashMap<>();
        for (Validator validator : operator.validators()) {
            // A real chain takes hours to jail a validator, so the model forgets the missed blocks.
            validator.chain.jail();
            validator.chain.catchUpToNow();
            validator.chain.unjail();
            down.put(validator, validator.chain.height());
        }
        operator.change(RETURN).required();
        Instant last = Instant.now();
        Patience.within(Patience.LONG.multipliedBy(2), () -> {
            Duration waited = Duration.between(last, Instant.now());
            for (Validator validator : List.copyOf(down.keySet())) {
                if (waited.compareTo(validator.blockTime().multipliedBy(5).plusSeconds(15)) > 0) {
                    throw new Finding.Fatal(Check.LIVENESS, "slow recovery", validator.chain.describe());
                }
                if (validator.chain.lastVotedHeight() > down.get(validator)) {
                    down.remove(validator);
                    operator.journal()
                            .count("chains that voted within " + (waited.dividedBy(validator.blockTime()) + 1)
                                    + " blocks after a recovery");
                }
            }
            return down.isEmpty();
        });
    }
}
