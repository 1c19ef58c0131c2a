package io.raftkms.signer.cli.cluster;

import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.operator.host.Environment;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;

/** {@code raftkms cluster undrain}. */
@Command(name = "undrain", description = "Allow a drained member to become the leader again.")
@NullMarked
public final class ClusterUndrainCommand extends DrainingCommand {
    ClusterUndrainCommand(Environment environment) {
        super(environment, AdminRoute.UNDRAIN);
    }
}
