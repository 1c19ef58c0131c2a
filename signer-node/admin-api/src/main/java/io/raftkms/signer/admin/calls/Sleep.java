package io.raftkms.signer.admin.calls;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** Lets time pass. A test advances its clock instead. */
@NullMarked
@FunctionalInterface
public interface Sleep {
    void sleep(Duration time) throws InterruptedException;
}
