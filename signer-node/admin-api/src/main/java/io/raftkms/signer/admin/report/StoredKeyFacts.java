package io.raftkms.signer.admin.report;

/**
 * One key of a member's inventory.
 *
 * @param address upper-case hex
 * @param held {@code whole}, {@code share}, {@code device}, {@code nothing} if its file is lost or has no share yet, or
 *     {@code deleted} if the operator has deleted the key on this member
 * @param used whether a chain of this member names the key
 */
public record StoredKeyFacts(String address, String held, boolean used) {
    public static final String WHOLE = "whole";
    public static final String SHARE = "share";
    public static final String DEVICE = "device";
    public static final String NOTHING = "nothing";
    public static final String DELETED = "deleted";
}
