package io.raftkms.signer.devices;

/** Who waits for the devices. A device whose public key is known can also be opened later. */
public enum WaitingForDevices {
    /** No vote waits, as in a reload. Each device gets its full time. */
    NOBODY,
    /** The member is starting. Once one key is ready, the devices get only half a second more. */
    OTHER_KEYS,
    /** The member is starting, and may have keys outside this ring. The devices get only half a second. */
    OTHER_CHAINS
}
