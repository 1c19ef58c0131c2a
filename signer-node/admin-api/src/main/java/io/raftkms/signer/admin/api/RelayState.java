package io.raftkms.signer.admin.api;

import java.util.List;

/**
 * What a running relay says about itself on its own socket.
 *
 * @param notReady why a vote would not be signed; null if it would be signed
 * @param links each as {@code CHAIN@ADDRESS: state}
 * @param warnings what needs attention, one sentence each
 */
public record RelayState(String notReady, List<String> links, List<String> warnings) {}
