package io.raftkms.consensus.cluster;

/**
 * Ends a member inside this virtual machine as if its process were killed: it hands nothing over and completes nothing.
 */
public final class MemberCrash {
    private MemberCrash() {}

    /**
     * Closes Raft and the ports without telling the member; callers that wait for its replies lose their connection.
     */
    public static void crash(RatisClusterMember member) {
        member.closeAtOnce();
    }
}
