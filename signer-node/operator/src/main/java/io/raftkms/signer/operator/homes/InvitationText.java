package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.files.NotTextException;
import io.raftkms.protocol.files.PemBlocks;
import io.raftkms.protocol.files.SavedText;
import io.raftkms.signer.admin.api.AdminJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * An invitation as text that survives a pipe, a terminal and a clipboard. Between a first and a last line, it has in
 * Base64: the format (one byte), the {@link Invitation} as JSON, and the SHA-256 of both. The hash detects damage; it
 * proves nothing about the sender.
 *
 * <p>An instance is the input of {@code join}, which may also be a {@link RelayInvitation}.
 *
 * <p>No failure quotes the input or has a cause, because the message of a parser could quote it.
 */
public final class InvitationText {
    private static final String LABEL = "RAFTKMS INVITATION";
    public static final String BEGIN = "-----BEGIN " + LABEL + "-----";
    static final String END = "-----END " + LABEL + "-----";

    private static final PemBlocks BLOCKS = new PemBlocks("invitation", LABEL);
    private static final byte FORMAT = 1;
    private static final int HASH_BYTES = 32;
    private static final int LINE = 64;
    /** The invitation of a recovery has the definitions of all chains. */
    private static final int MAX_BYTES = 8 * 1024 * 1024;

    private final String text;
    private final String source;

    private InvitationText(String text, String source) {
        this.text = text;
        this.source = source;
    }

    public static String of(Invitation invitation) {
        byte[] json = AdminJson.bytes(invitation);
        try {
            return armored(FORMAT, json);
        } finally {
            Arrays.fill(json, (byte) 0);
        }
    }

    static String armored(byte format, byte[] json) {
        byte[] content =
                ByteBuffer.allocate(1 + json.length).put(format).put(json).array();
        byte[] all = ByteBuffer.allocate(content.length + HASH_BYTES)
                .put(content)
                .put(sha256(content))
                .array();
        try {
            return BEGIN + "\n" + Base64.getMimeEncoder(LINE, new byte[] {'\n'}).encodeToString(all) + "\n" + END
                    + "\n";
        } finally {
            Arrays.fill(content, (byte) 0);
            Arrays.fill(all, (byte) 0);
        }
    }

    /**
     * Reads up to the invitation's last line, so that an invitation can be pasted into a terminal. Ignores white space,
     * and any text before the first line.
     *
     * @param source names the input in messages
     * @throws CommandException {@code INVITATION_UNUSABLE}
     */
    public static InvitationText read(InputStream in, String source) throws IOException {
        try {
            return new InvitationText(upToEnd(in, source), source);
        } catch (NotTextException e) {
            throw unusable(source + " cannot be read: " + e.getMessage());
        }
    }

    /**
     * Empty unless the input invites a relay.
     *
     * @throws CommandException {@code INVITATION_UNUSABLE}
     */
    public Optional<RelayInvitation> forRelay() {
        try {
            return text.contains("BEGIN " + LABEL) ? Optional.empty() : RelayInvitation.in(text);
        } catch (IllegalArgumentException e) {
            throw unusable(source + " contains " + e.getMessage());
        }
    }

    /** @throws CommandException {@code INVITATION_UNUSABLE} unless the input invites a member */
    public Invitation forMember() {
        byte[] all = lastBlock(text, source);
        byte[] content = {};
        byte[] json = {};
        try {
            content = Arrays.copyOf(all, Math.max(1, all.length - HASH_BYTES));
            if (!Arrays.equals(sha256(content), Arrays.copyOfRange(all, content.length, content.length + HASH_BYTES))
                    || all.length != content.length + HASH_BYTES) {
                throw damaged(source);
            }
            if (content[0] != FORMAT) {
                throw unusable("the invitation in " + source + " needs a newer version of raftkms on this host");
            }
            json = Arrays.copyOfRange(content, 1, content.length);
            Invitation invitation = AdminJson.readSaved(json, Invitation.class);
            if (invitation == null) {
                throw damaged(source);
            }
            return invitation;
        } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
            // The cause is dropped, because it may quote the input, which has a private key.
            throw damaged(source);
        } finally {
            Arrays.fill(all, (byte) 0);
            Arrays.fill(content, (byte) 0);
            Arrays.fill(json, (byte) 0);
        }
    }

    /** An incomplete attempt to paste the invitation may come before it. */
    private static byte[] lastBlock(String text, String source) {
        List<byte[]> blocks;
        try {
            blocks = BLOCKS.inText(text.substring(Math.max(0, text.lastIndexOf(BEGIN))));
        } catch (IllegalArgumentException e) {
            throw unusable(source + " contains " + e.getMessage());
        }
        if (blocks.isEmpty()) {
            throw unusable(source + (text.isBlank() ? " is empty" : " contains no invitation"));
        }
        return blocks.getFirst();
    }

    /** UTF-16 does not come from a terminal, and is read to the end of the input. */
    private static String upToEnd(InputStream in, String source) throws IOException {
        ByteArrayOutputStream read = new ByteArrayOutputStream();
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next >= 0; next = in.read()) {
            if (read.size() >= MAX_BYTES) {
                throw unusable(source + " is too large to be an invitation");
            }
            read.write(next);
            if (next != '\n') {
                line.append((char) next);
            } else if (line.indexOf("-END " + LABEL) >= 0) {
                break;
            } else if (RelayInvitation.mayEndWith(line) && in.available() == 0 && invitesRelay(read)) {
                break;
            } else {
                line.setLength(0);
            }
        }
        return SavedText.text(read.toByteArray());
    }

    /** A relay's invitation has no last line of its own, so it ends when it is complete and nothing else has arrived. */
    private static boolean invitesRelay(ByteArrayOutputStream read) {
        try {
            return RelayInvitation.in(SavedText.text(read.toByteArray())).isPresent();
        } catch (IllegalArgumentException | NotTextException _) {
            return true;
        }
    }

    static byte[] sha256(byte[] content) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(content);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime lacks SHA-256", e);
        }
    }

    private static CommandException damaged(String source) {
        return unusable("the invitation in " + source + " is damaged: a part of it is missing or has changed");
    }

    private static CommandException unusable(String why) {
        return new CommandException(MessageCode.INVITATION_UNUSABLE, why);
    }
}
