package io.raftkms.signer.admin.api;

import java.util.List;

/** The chains in the configuration files of the members that can hold keys. */
public record FileChainsReport(List<Member> members) {
    /** @param chains null if the member does not answer, or if its file has errors */
    public record Member(String name, List<FileChain> chains) {}
}
