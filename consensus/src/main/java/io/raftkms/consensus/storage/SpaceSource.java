package io.raftkms.consensus.storage;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.storage.DataSpace.FreeSpace;

/** Reads the free space of the data directory. */
@FunctionalInterface
public interface SpaceSource {
    /**
     * Checks the disk; may take as long as a write.
     *
     * @throws MemberFaultException if the directory cannot be written for a reason other than lack of space
     */
    FreeSpace read() throws MemberFaultException;
}
