package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A member that was away while others were replaced, and that knows nobody who still runs. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class MissedReplacementLifecycle {
    @RegisterExtension
    final TestValidator validator = new TestValidator("missed");

    /** With the new member it is two of three, and only the new one has the newest entries. */
    @Test
    void itSignsOnWithTheNewMemberAlone() throws Exception {
        ProcessCluster cluster = validator.running();
        validator.sign(1, 2);
        Member stays = cluster.member("a");
        Member away = cluster.member("b");
        Member old = cluster.member("c");
        cluster.transferTo(stays);
        away.stop();
        Newcomer newcomer = Newcomer.make(validator, cluster, "d");
        newcomer.member().start();
        newcomer.awaitAnswers();
        cluster.replace(old, newcomer.argument());
        cluster.forget(old);
        validator.sign(3, 2);

        stays.process().kill9();
        away.start();

        validator.sign(5, 2);
        away.awaitSaid("the membership changed while this member was unreachable", LIMIT);
    }
}
