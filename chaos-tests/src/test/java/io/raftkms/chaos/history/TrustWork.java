package io.raftkms.chaos.history;

import io.raftkms.chaos.chain.LiveChain;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.history.Operation.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Renews certificates, and replaces the CA or a relay. */
final class TrustWork {
    private static final String END = "-----END CERTIFICATE-----\n";
    private static final int STUCK_BLOCKS = 8;

    private TrustWork() {}

    static Result renewCertificate(Operator operator) throws Exception {
        renew(operator, operator.anyMember());
        return Result.DONE;
    }

    static Result replaceCa(Operator operator) throws Exception {
        Site site = operator.site();
        site.startAll();
        Path next = site.newPath("ca");
        operator.shell()
                .run("cluster cert new-ca --ca " + site.ca + " --out " + next)
                .required();
        site.ca = next;
        String both = Files.readString(next.resolve("ca.pem"));
        trust(operator, both);
        operator.links().followCa(operator);
        for (Member member : site.members()) {
            renew(operator, member);
        }
        trust(operator, both.substring(0, both.indexOf(END) + END.length()));
        return Result.DONE;
    }

    static Result renewThroughPipe(Operator operator) throws Exception {
        pipeRenewal(operator, operator.anyMember());
        return Result.DONE;
    }

    /** Only the members' copies of the CA's certificate are left. */
    static Result loseCa(Operator operator) throws Exception {
        Site site = operator.site();
        site.startAll();
        site.ca = site.newPath("ca");
        operator.shell()
                .run("cluster cert new-ca --out " + site.ca + " < " + authorities(operator.anyMember()))
                .required();
        String trust = "cluster cert trust";
        String bundle = " < " + site.ca.resolve("ca.pem");
        for (Member member : site.members()) {
            operator.changeOn(member, trust + bundle).required();
        }
        operator.links().runOnEach(trust, bundle);
        operator.links().renewThroughPipe(operator);
        for (Member member : site.members()) {
            pipeRenewal(operator, member);
        }
        String both = Files.readString(site.ca.resolve("ca.pem"));
        String newest = both.substring(0, both.indexOf(END) + END.length());
        for (Member member : site.members()) {
            if (!Patience.within(
                    Patience.LONG, () -> Files.readString(authorities(member)).equals(newest))) {
                throw new Finding.Fatal(Check.TRUST, "the old CA stays", member.name());
            }
        }
        return Result.DONE;
    }

    private static Path authorities(Member member) {
        return member.home().resolve("tls/ca.pem");
    }

    private static void pipeRenewal(Operator operator, Member member) throws Exception {
        Path certificate = member.home().resolve("tls/member.pem");
        String before = Files.readString(certificate);
        Reply reply = operator.changeOn(
                        member,
                        Shell.pipe(
                                "cluster cert request --print",
                                "cluster cert renew --ca " + operator.site().ca + " --member " + member.name(),
                                "cluster cert install"))
                .required();
        if (Files.readString(certificate).equals(before)) {
            throw new Finding.Fatal(Check.TRUST, "a renewal changed nothing", reply.text());
        }
    }

    static Result replaceRelay(Operator operator) throws Exception {
        for (Validator validator : operator.validators()) {
            requireLastNodeKept(operator, validator);
            validator.chain.regainPeers();
        }
        if (operator.random().nextBoolean()) {
            operator.links().rekeyFirst(operator);
        } else {
            operator.links().replaceFirst(operator);
        }
        return Result.DONE;
    }

    /** A relay must stay while the chain's other node is stuck. */
    private static void requireLastNodeKept(Operator operator, Validator validator) throws Exception {
        LiveChain chain = validator.chain;
        for (int node : chain.nodes()) {
            Optional<String> relay = operator.links().relayOf(validator, node);
            int other = chain.nodes().size() - 1 - node;
            if (relay.isPresent()
                    && !chain.hasPeers(other)
                    && validator.custody == Custody.INSIDE
                    && chain.hasPeers(node)
                    && validator.votesWithin(Patience.SHORT)
                    && Patience.within(Patience.LONG, () -> chain.height() >= chain.height(other) + STUCK_BLOCKS)) {
                operator.journal().count("attempts to retire the relay of the last working node");
                String retire = "cluster relay retire " + relay.get() + " --dry-run";
                if (operator.shell().run(operator.site().leader(), retire).ok()) {
                    throw new Finding.Fatal(Check.LIVENESS, "the last working node can be retired", chain.describe());
                }
            }
        }
    }

    private static void trust(Operator operator, String authorities) throws Exception {
        for (Member member : operator.site().members()) {
            Files.writeString(member.home().resolve("tls/ca.pem"), authorities);
            operator.changeOn(member, "reload").required();
        }
    }

    private static void renew(Operator operator, Member member) throws Exception {
        Path certificate = operator.site().newPath("member.pem");
        operator.shell().run(member, "cluster cert request").required();
        operator.shell()
                .run("cluster cert renew --ca " + operator.site().ca + " --member " + member.name() + " --request "
                        + member.home().resolve("tls/member.csr") + " --out " + certificate)
                .required();
        Reply installed = operator.changeOn(member, "cluster cert install " + certificate);
        if (!installed.ok() && Files.mismatch(certificate, member.home().resolve("tls/member.pem")) < 0) {
            operator.journal()
                    .found(new Finding(Check.REPEATS, "cannot be repeated: " + installed.kind(), installed.text()));
        } else {
            installed.required();
        }
    }
}
