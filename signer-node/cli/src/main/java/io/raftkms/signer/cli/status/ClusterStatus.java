package io.raftkms.signer.cli.status;

/** The cluster as one running member sees it: {@code cluster status} prints it once, {@code top} every second. */
final class ClusterStatus {
    private ClusterStatus() {}
}
