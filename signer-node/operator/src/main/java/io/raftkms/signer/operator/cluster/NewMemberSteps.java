package io.raftkms.signer.operator.cluster;

import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.homes.HomeLayout;
import io.raftkms.signer.operator.homes.JoiningHome.Missing;
import io.raftkms.signer.operator.homes.JoiningHome.MissingShareFile;
import io.raftkms.signer.operator.init.MemberArgument;
import io.raftkms.signer.operator.text.Text;
import java.io.PrintWriter;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Tells the operator what is left to do after {@link NewMemberHome} has written a home. */
@NullMarked
public final class NewMemberSteps {
    private final JoinGoal goal;
    private final MemberArgument argument;
    private final boolean listener;
    private final Configuration like;

    /** @param like configuration of an existing member of the cluster */
    public NewMemberSteps(JoinGoal goal, Configuration like) {
        this.goal = goal;
        this.argument = goal.address();
        this.listener = goal.listener();
        this.like = like.withSavedMembers();
    }

    /** The file of a member on another host is only a copy here, so the path of the packaged service is assumed. */
    private static String fileOnHost(Configuration member) {
        return SocketAddressText.isLoopback(
                        member.cluster().orElseThrow().self().host())
                ? member.file().toString()
                : HomeLayout.PACKAGED_CONFIGURATION;
    }

    public void print(NewMemberHome.Created created, PrintWriter out) {
        NewMemberHome.Made made = created.made();
        Missing missing = created.missing();
        String home = Text.shellWord(Path.of(made.home()));
        boolean local = SocketAddressText.isLoopback(argument.host());
        Path homeOnHost = Path.of(local ? made.home() : "raftkms-" + argument.name());
        int step = 1;
        out.println("The home of " + made.member() + " is in " + made.home()
                + ". The running cluster is unchanged. Complete the steps below. If a member's home is in a"
                + " different place, adjust the path after -c.");
        for (String key : made.missingKeys()) {
            out.println("  " + step++ + ". Give the new member the consensus key: "
                    + Remedy.local("softsign import")
                            .with(
                                    "priv_validator_key.json",
                                    Path.of(made.home()).resolve(key)));
        }
        for (MissingShareFile file : missing.shareFiles()) {
            out.println("  " + step++ + ". " + emptyShareStep(file, Path.of(made.home())));
        }
        for (String key : made.missingIdentities()) {
            out.println("  " + step++ + ". Copy " + key
                    + " from an existing member to the same path on the new member. A node on"
                    + " noise:// accepts only this identity key.");
        }
        if (!local) {
            boolean signs = !listener && !argument.witness();
            out.println("  " + step++ + ". Copy the home: scp -rp " + home + " "
                    + Text.shellWord(SocketAddressText.bracketed(argument.host()) + ":" + homeOnHost)
                    + "\n     On the new host, open ports " + argument.raftPort() + " and " + argument.peerPort()
                    + " to the other members only"
                    + (signs ? ", and " + argument.peerPort() + " to every relay." : "."));
        }
        if (!listener
                && !argument.witness()
                && like.pushedKeys().passphraseFile().isPresent()) {
            out.println("  " + step++ + ". On the new host, create the file that passphrase_file under"
                    + " [pushed_keys] names, with mode 0600. Write a passphrase into the file. The member uses"
                    + " this passphrase to encrypt the keys that it receives.");
        }
        out.println("  " + step++ + ". Start the new member on its host: "
                + Remedy.run("start").at(homeOnHost.resolve(HomeLayout.CONFIGURATION)));
        Remedy next = goal.secondStep(made.member()).at(fileOnHost(like));
        if (!missing.repair()) {
            out.println("  " + step + ". On a member of the cluster: " + next);
            return;
        }
        // A member gets a share only once it belongs to the cluster, and replaces another only once it has one.
        Remedy add = Remedy.run("cluster add").with(made.member()).at(fileOnHost(like));
        out.println("  " + step++ + ". On a member of the cluster: " + add);
        out.println("  " + step++
                + ". The new member has no key share yet. Never copy another member's share to it. "
                + (goal.addIsLast()
                        ? "If the previous step recommends a higher threshold, follow that advice. Otherwise, on"
                        : "On")
                + " as many other members as the threshold requires, run: "
                + Remedy.run("cluster shares repair").with(argument.name()).at(fileOnHost(like)));
        if (!goal.addIsLast()) {
            out.println("  " + step + ". On a member of the cluster: " + next);
        }
    }

    private static String emptyShareStep(MissingShareFile file, Path home) {
        Remedy create = file.like()
                .map(like -> Remedy.local("softsign empty-share")
                        .with(
                                "--threshold",
                                like.threshold(),
                                "--public-key",
                                like.publicKey().hex())
                        .withIf(like.salt().isPresent(), "--encrypt"))
                .orElse(Remedy.local("softsign empty-share")
                        .with("--threshold", Placeholder.NUMBER, "--public-key", Placeholder.PUBLIC_KEY));
        return "Create the new member's share file" + (file.path().isAbsolute() ? ", on its host" : "")
                + ": " + create.with(home.resolve(file.path()))
                + (file.like().isPresent()
                        ? ""
                        : ". On another member, "
                                + Remedy.local("softsign show").with(file.path())
                                + " prints both values. Add --encrypt if the shares are encrypted.");
    }
}
