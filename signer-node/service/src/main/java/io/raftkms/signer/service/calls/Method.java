package io.raftkms.signer.service.calls;

/** The HTTP method. */
public enum Method {
    GET,
    POST
}
