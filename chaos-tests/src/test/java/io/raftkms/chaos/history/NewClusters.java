package io.raftkms.chaos.history;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.TestCluster.Place;
import io.raftkms.chaos.history.Operation.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Moves all keys into a new cluster: by growth from one member, or by recovery after a loss. */
final class NewClusters {
    private NewClusters() {}

    static Result grow(Operator operator) throws Exception {
        Site site = operator.site();
        Member single = site.leader();
        List<Place> places = site.newPlaces(3);
        Path made = site.newPath("grown");
        if (!operator.changeOn(single, "cluster grow --yes --out " + made + Site.memberOptions(places))
                .ok()) {
            return Result.REFUSED;
        }
        site.lose(single);
        site.layout().remove(Trait.ONE_MEMBER);
        site.installAll(places, made);
        site.startAll();
        for (Validator validator : operator.validators()) {
            if (validator.isInCluster()) {
                operator.change("state import --old-signer-stopped --chain-id " + validator.id() + " "
                                + made.resolve("state/" + validator.id() + "-" + validator.given.address() + ".json"))
                        .required();
            }
        }
        operator.keys().check();
        return Result.DONE;
    }

    /** Two members are lost. */
    static Result recover(Operator operator) throws Exception {
        operator.site().startAll();
        return recover(operator, " --from " + operator.anyMember().data());
    }

    /** All members are lost, some votes after the last bundle was exported. */
    static Result recoverFromBundle(Operator operator) throws Exception {
        Site site = operator.site();
        Path bundle = site.newPath("bundle.json");
        operator.shell()
                .run(
                        site.leader(),
                        "state export --format bundle --out " + bundle + " --chain-id "
                                + operator.validators().get(0).id())
                .required();
        operator.validators().get(0).votesWithin(Patience.SHORT);
        return recover(
                operator,
                " --sealed-since none --bundle " + bundle
                        + site.members().stream()
                                .map(site::place)
                                .map(old -> " --old-member " + old.name() + "=127.0.0.1:"
                                        + old.ports().raft() + "," + old.ports().peer())
                                .collect(Collectors.joining()));
    }

    private static Result recover(Operator operator, String sources) throws Exception {
        Site site = operator.site();
        StringBuilder command = new StringBuilder("cluster recover --old-ca " + site.ca.resolve("ca.pem") + sources);
        for (Member member : site.members()) {
            site.lose(member);
            command.append(" --fenced ").append(member.name()).append("=stopped-and-locked-away");
        }
        operator.keys().forgetAll();
        List<Place> places = site.newPlaces(3);
        Path made = Files.createDirectory(site.newPath("recovery")).resolve("new");
        command.append(Site.memberOptions(places)).append(" --out ").append(made);
        Reply recovered = operator.shell().run(command + " --margin 20");
        if (!recovered.ok()) {
            long advised = recovered.all("(?<=--margin )\\d+").stream()
                    .mapToLong(Long::parseLong)
                    .max()
                    .orElse(0);
            operator.shell().run(command + " --margin " + (advised + 20)).required();
        }
        site.installAll(places, made);
        operator.fileChains().install(operator.validators());
        site.startAll();
        String restore = "state recover " + made.resolve("recovery.json");
        // The first run restores the definitions, and fails for lack of the keys.
        operator.shell().run(site.leader(), restore);
        for (Validator validator : operator.validators()) {
            if (validator.custody != Custody.OUTSIDE) {
                if (!validator.inFile) {
                    operator.changeOn(site.leader(), "chain add " + validator.id() + operator.giving(validator.given))
                            .required();
                }
                operator.keys().add(validator, validator.given);
            }
        }
        operator.change(restore).required();
        operator.links().setUp(operator);
        for (Validator validator : operator.validators()) {
            if (validator.custody == Custody.INSIDE) {
                operator.change("resume --chain-id " + validator.id()).required();
            }
        }
        return Settling.settle(operator);
    }
}
