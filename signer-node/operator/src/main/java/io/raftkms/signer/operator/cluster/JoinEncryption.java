package io.raftkms.signer.operator.cluster;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.operator.init.MemberArgument;
import java.nio.file.Path;

/**
 * Keeps encrypted keys from reaching a new member that would store them unencrypted. This is checked before the member is
 * added: the fix needs a restart, which would stop signing once the majority depends on the new member.
 */
final class JoinEncryption {
    private JoinEncryption() {}

    /**
     * @param file the sender's configuration
     * @throws CommandException {@code KEY_NOT_STORED} if only the sender encrypts
     */
    static void require(JoinGoal goal, MemberId id, boolean senderEncrypts, boolean receiverEncrypts, Path file) {
        if (!senderEncrypts || receiverEncrypts) {
            return;
        }
        MemberArgument at = goal.address();
        String withId = id + "=" + SocketAddressText.bracketed(at.host()) + ":" + at.raftPort() + "," + at.peerPort();
        throw new CommandException(
                MessageCode.KEY_NOT_STORED,
                "this member encrypts its keys, but " + id.name() + " would store them unencrypted; " + id.name()
                        + " was not added",
                Advice.of(
                        "On " + id.name() + ", set passphrase_file under [pushed_keys] in raftkms.toml, and restart the"
                                + " member. Then repeat this command. To allow unencrypted keys on " + id.name()
                                + ", run this first: ",
                        Remedy.run("cluster add").with(withId).at(file).asOptional()));
    }
}
