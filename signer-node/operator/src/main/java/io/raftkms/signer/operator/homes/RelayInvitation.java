package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The values of the {@code relay init} line that {@code cluster relay invite} prints, as text or in its JSON. The line is
 * only data. It must have exactly the printed form, so that a line with another option is never taken to mean less.
 *
 * @param members peer ports
 * @param caFingerprints SHA-256, as upper-case pairs with colons
 */
@NullMarked
public record RelayInvitation(String name, List<SocketAddressText> members, List<String> caFingerprints) {
    /** Mail programs wrap and quote lines, and the manual continues them with a backslash. */
    private static final String GAP = "[\\s\\h\\u200B\\\\>]++";

    private static final String ADDRESS = "(?:[\\w.-]{1,253}|\\[[0-9A-Fa-f:.]{2,64}]):[0-9]{1,5}";
    private static final String FINGERPRINT = "\\p{XDigit}{2}(?::\\p{XDigit}{2}){31}";
    private static final Pattern ANY_FINGERPRINT = Pattern.compile(FINGERPRINT);
    private static final Pattern MEMBER = Pattern.compile(ADDRESS);

    private static final Pattern BEGIN =
            Pattern.compile("raftkms" + GAP + "relay" + GAP + "init" + GAP + "([a-z0-9-]{1,32})(?=" + GAP + "--)");

    /** The line ends with the text's line, or with the quotation that it stands in. */
    private static final Pattern OPTIONS = Pattern.compile(
            "((?:" + GAP + "--member" + GAP + "'?" + ADDRESS + "'?){1,32}+)((?:" + GAP + "--ca-fingerprint" + GAP
                    + FINGERPRINT + "){1,8}+)(?!" + GAP + "--[a-z])[\\h\\u200B]*+(?:[\"`]|$)",
            Pattern.MULTILINE);

    /**
     * Finds the invitation among other text. Incomplete attempts to paste it may come before it.
     *
     * @return empty if the text has no {@code relay init} line
     * @throws IllegalArgumentException with the end of a sentence that begins with "the input contains"
     */
    static Optional<RelayInvitation> in(String text) {
        Optional<RelayInvitation> found = Optional.empty();
        boolean lastIsIntact = true;
        for (Matcher begin = BEGIN.matcher(text); begin.find(); ) {
            Matcher options = OPTIONS.matcher(text).region(begin.end(), text.length());
            Optional<RelayInvitation> next = options.lookingAt() ? of(begin.group(1), options) : Optional.empty();
            if (found.isPresent() && next.isPresent() && !found.equals(next)) {
                throw new IllegalArgumentException("different invitations of relays");
            }
            lastIsIntact = next.isPresent();
            found = lastIsIntact ? next : found;
        }
        if (!lastIsIntact) {
            throw new IllegalArgumentException("a `relay init` line that is incomplete, or that `"
                    + Remedy.named("cluster relay invite") + "` did not print");
        }
        return found;
    }

    private static Optional<RelayInvitation> of(String name, Matcher options) {
        List<SocketAddressText> members = new ArrayList<>();
        for (Matcher member = MEMBER.matcher(options.group(1)); member.find(); ) {
            Optional<SocketAddressText> address = SocketAddressText.parse(member.group());
            if (address.isEmpty() || address.get().port() == 0) {
                return Optional.empty();
            }
            members.add(address.get());
        }
        return Optional.of(new RelayInvitation(
                name,
                members.stream().distinct().toList(),
                ANY_FINGERPRINT
                        .matcher(options.group(2))
                        .results()
                        .map(fingerprint -> fingerprint.group().toUpperCase(Locale.ROOT))
                        .distinct()
                        .toList()));
    }

    /** Whether an invitation can end with this line. */
    static boolean mayEndWith(CharSequence line) {
        return ANY_FINGERPRINT.matcher(line).find() && !line.toString().strip().endsWith("\\");
    }

    /** The line, without further options. */
    public Remedy command() {
        Remedy command = Remedy.local("relay init").with(name);
        for (SocketAddressText member : members) {
            command = command.with("--member", member);
        }
        for (String fingerprint : caFingerprints) {
            command = command.with("--ca-fingerprint", fingerprint);
        }
        return command;
    }
}
