package io.raftkms.signer.operator.chain;

import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import java.io.PrintWriter;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * What a procedure for chains gets from the command that runs it.
 *
 * @param err for what the operator should know while the procedure runs
 * @param wrongUsage makes the failure of a command line that turns out not to fit
 */
@NullMarked
public record CommandRun(
        Environment environment, ChainClient cluster, PrintWriter err, Function<String, RuntimeException> wrongUsage) {
    MemberConnection connection() {
        return cluster.connection();
    }

    boolean dryRun() {
        return cluster.dryRun();
    }

    void say(String line) {
        err.println(line);
        err.flush();
    }

    RuntimeException usage(String what) {
        return wrongUsage.apply(what);
    }

    void require(boolean holds, String otherwise) {
        if (!holds) {
            throw usage(otherwise);
        }
    }
}
