package io.raftkms.signer.cli.options;

import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import java.security.SecureRandom;
import java.util.List;

/** Forwards to the class of the same name in {@code operator.init}. */
public final class MemberPlans extends io.raftkms.signer.operator.init.MemberPlans {
    public MemberPlans(SecureRandom random) {
        super(random);
    }

    public static List<MemberPlan> of(List<String> arguments, BaseCommand command) {
        return NewClusterCommand.memberPlans(command, arguments, false);
    }
}
