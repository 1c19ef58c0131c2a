package io.raftkms.signer.home;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The paths at which a member can run. Ratis takes its directory as a property: it splits the text at commas, expands
 * variables in it, and has no way to escape either. A relay has no Raft log, so its home can have any path.
 */
@NullMarked
public final class HomePath {
    private static final List<String> SPECIAL = List.of(",", "${");

    private HomePath() {}

    /**
     * @param directory a member's home, or a directory for several homes
     * @throws CommandException {@link MessageCode#HOME_PATH_UNUSABLE} if the Raft log would land somewhere else
     */
    public static void requireUsable(Path directory) {
        String path = directory.toAbsolutePath().normalize().toString();
        for (String special : SPECIAL) {
            if (path.contains(special)) {
                throw new CommandException(
                        MessageCode.HOME_PATH_UNUSABLE,
                        "a member's home cannot be in " + path + ", because the path contains \"" + special + "\"");
            }
        }
    }
}
