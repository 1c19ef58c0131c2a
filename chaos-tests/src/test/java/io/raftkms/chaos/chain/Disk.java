package io.raftkms.chaos.chain;

import org.jspecify.annotations.NullMarked;

/** The data with which a stopped node starts again. A node knows old votes only from its WAL and from its peers. */
@NullMarked
public enum Disk {
    INTACT,
    /** The node has its blocks, and no vote of anyone. */
    WITHOUT_WAL,
    /** The blocks and the WAL are those of the last {@link ChainModel#copyDisk}, or of the genesis. */
    RESTORED,
    /** The node is empty, and reports that it is catching up until it has peers. */
    STATE_SYNC
}
