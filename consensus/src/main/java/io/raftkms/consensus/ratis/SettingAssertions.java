package io.raftkms.consensus.ratis;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.MessageCode;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServerConfigKeys;

/**
 * Checks the settings that are necessary for durability, in the properties with which Ratis is actually started.
 * With any other value an acknowledged entry could be lost.
 */
public final class SettingAssertions {
    private SettingAssertions() {}

    /**
     * @throws MemberFaultException {@link MessageCode#SETTING_UNSAFE}, if a setting is wrong; the message lists all
     *     wrong settings
     */
    public static void check(RaftProperties properties, Iterable<RaftPeer> peers) throws MemberFaultException {
        List<String> wrong = new ArrayList<>();
        if (RaftServerConfigKeys.Log.unsafeFlushEnabled(properties)) {
            wrong.add(RaftServerConfigKeys.Log.UNSAFE_FLUSH_ENABLED_KEY + " is on");
        }
        if (RaftServerConfigKeys.Log.asyncFlushEnabled(properties)) {
            wrong.add(RaftServerConfigKeys.Log.ASYNC_FLUSH_ENABLED_KEY + " is on");
        }
        if (RaftServerConfigKeys.Log.useMemory(properties)) {
            wrong.add(RaftServerConfigKeys.Log.USE_MEMORY_KEY + " is on");
        }
        if (RaftServerConfigKeys.Log.corruptionPolicy(properties)
                != RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION) {
            wrong.add(RaftServerConfigKeys.Log.CORRUPTION_POLICY_KEY + " is not EXCEPTION");
        }
        if (!prioritiesAreEqual(peers)) {
            wrong.add("the members have different election priorities");
        }
        if (!wrong.isEmpty()) {
            throw new MemberFaultException(
                    MessageCode.SETTING_UNSAFE,
                    "Refusing to start Raft with unsafe settings: " + String.join("; ", wrong) + ".");
        }
    }

    private static boolean prioritiesAreEqual(Iterable<RaftPeer> peers) {
        Integer first = null;
        for (RaftPeer peer : peers) {
            if (first != null && first != peer.getPriority()) {
                return false;
            }
            first = peer.getPriority();
        }
        return true;
    }
}
