package io.raftkms.consensus.storage;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.storage.CheckedJson.DamagedFileException;
import io.raftkms.consensus.storage.CheckedJson.Fields;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a member or a relay knows about removed members and renewed certificates. It is stored in {@code trust.json},
 * and a member sends the same bytes to the other members and to the relays. Unknown fields are ignored, so that a later
 * release can add fields.
 *
 * @param index the log index from which {@code members} has been the committed membership
 * @param members empty on a relay, and on a member that has not seen a committed membership yet
 * @param removed for each removed member, the log index of a committed membership without it
 * @param certificates for each member, the newest certificate that it is known to have used
 */
public record TrustFile(
        String clusterId,
        long index,
        Set<MemberId> members,
        Map<MemberId, Long> removed,
        Map<MemberId, Notice> certificates) {
    public static final String NAME = "trust.json";
    private static final int FORMAT = 1;

    /**
     * A member's signed statement that it uses a certificate.
     *
     * @param chain the member's certificate and any intermediate certificates, as concatenated DER in Base64
     * @param signature made with the key of the member's certificate, in Base64
     */
    public record Notice(String chain, String signature) {}

    public TrustFile {
        members = Set.copyOf(members);
        removed = Map.copyOf(removed);
        certificates = Map.copyOf(certificates);
    }

    public static TrustFile empty(String clusterId) {
        return new TrustFile(clusterId, 0, Set.of(), Map.of(), Map.of());
    }

    public byte[] encode() {
        ObjectNode fields = CheckedJson.object()
                .put("format", FORMAT)
                .put("cluster", clusterId)
                .put("index", index);
        ObjectNode current = fields.putObject("members");
        sorted(members).forEach(id -> current.putObject(id.toString()));
        ObjectNode former = fields.putObject("removed");
        sorted(removed.keySet()).forEach(id -> former.putObject(id.toString()).put("index", removed.get(id)));
        ObjectNode notices = fields.putObject("certificates");
        for (MemberId id : sorted(certificates.keySet())) {
            Notice notice = certificates.get(id);
            notices.putObject(id.toString()).put("chain", notice.chain()).put("signature", notice.signature());
        }
        return CheckedJson.encode(fields);
    }

    /**
     * Checks only the form. The notices are not verified.
     *
     * @throws IOException if the bytes are damaged, or have another format
     */
    public static TrustFile read(byte[] bytes) throws IOException {
        try {
            return decode(bytes);
        } catch (DamagedFileException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    static TrustFile decode(byte[] bytes) throws DamagedFileException {
        Fields fields = new Fields(CheckedJson.decode(bytes), FORMAT);
        try {
            Set<MemberId> members = new HashSet<>();
            fields.objects("members").keySet().forEach(id -> members.add(MemberId.parse(id)));
            Map<MemberId, Long> removed = new HashMap<>();
            for (Map.Entry<String, Fields> entry : fields.objects("removed").entrySet()) {
                removed.put(MemberId.parse(entry.getKey()), entry.getValue().number("index"));
            }
            Map<MemberId, Notice> certificates = new HashMap<>();
            for (Map.Entry<String, Fields> entry :
                    fields.objects("certificates").entrySet()) {
                Fields notice = entry.getValue();
                certificates.put(
                        MemberId.parse(entry.getKey()), new Notice(notice.text("chain"), notice.text("signature")));
            }
            return new TrustFile(fields.text("cluster"), fields.number("index"), members, removed, certificates);
        } catch (IllegalArgumentException e) {
            throw new DamagedFileException(e.getMessage(), e);
        }
    }

    private static List<MemberId> sorted(Collection<MemberId> ids) {
        return ids.stream().sorted(Comparator.comparing(MemberId::toString)).toList();
    }
}
