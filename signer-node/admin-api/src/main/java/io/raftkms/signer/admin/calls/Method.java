package io.raftkms.signer.admin.calls;

/** The HTTP method. */
public enum Method {
    GET,
    POST
}
