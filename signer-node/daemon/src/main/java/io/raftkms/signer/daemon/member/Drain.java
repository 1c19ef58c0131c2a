package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.storage.DrainMark;
import io.raftkms.signer.daemon.admin.DrainSwitch;
import io.raftkms.signer.daemon.leadership.Candidacy;
import io.raftkms.signer.daemon.leadership.LeaderObstacle;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a drained member out of elections, also after a restart. */
final class Drain implements DrainSwitch {
    private static final Logger LOG = LoggerFactory.getLogger(Drain.class);

    private final DrainMark mark;
    private final Candidacy candidacy;

    Drain(DrainMark mark, Candidacy candidacy) {
        this.mark = mark;
        this.candidacy = candidacy;
        candidacy.setReason(LeaderObstacle.DRAINED, mark.isSet());
        if (mark.isSet()) {
            LOG.warn("this member is drained: it does not stand for election until you run `"
                    + Remedy.named("cluster undrain") + "`");
        }
    }

    @Override
    public boolean drained() {
        return mark.isSet();
    }

    @Override
    public synchronized void turn(boolean drained) throws IOException {
        if (drained) {
            mark.set();
        } else {
            mark.clear();
        }
        candidacy.setReason(LeaderObstacle.DRAINED, drained);
        LOG.info("this member is {}", drained ? "drained" : "no longer drained");
    }
}
