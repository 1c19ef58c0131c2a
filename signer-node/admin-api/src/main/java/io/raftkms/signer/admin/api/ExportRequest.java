package io.raftkms.signer.admin.api;

/**
 * Body of {@code AdminRoute.EXPORT}.
 *
 * @param format name of an {@link io.raftkms.signer.marks.export.ExportFormat}
 * @param last whether to seal the key first, so that another signer may continue from the file
 * @param acceptUnconfirmed whether the operator vouches for a mark that the chain has not confirmed
 */
public record ExportRequest(String chainId, String publicKey, String format, boolean last, boolean acceptUnconfirmed) {}
