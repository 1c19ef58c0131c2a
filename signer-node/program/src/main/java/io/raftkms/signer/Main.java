package io.raftkms.signer;

import io.raftkms.signer.program.ProcessCommandLine;

/** Entry point of the process. */
public final class Main {
    private Main() {}

    public static void main(String[] arguments) {
        useSmallBufferChunks();
        System.exit(ProcessCommandLine.run(arguments));
    }

    /**
     * gRPC takes its network buffers from several pools, each of which grows by 2 MB at a time. Messages between members are
     * small, so 256 KB (8 KB times 2 to the power of 5) are enough. Netty reads the setting once, before the first connection.
     */
    private static void useSmallBufferChunks() {
        String order = "org.apache.ratis.thirdparty.io.netty.allocator.maxOrder";
        System.setProperty(order, System.getProperty(order, "5"));
    }
}
