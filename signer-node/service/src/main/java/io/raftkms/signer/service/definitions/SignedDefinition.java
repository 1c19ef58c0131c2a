package io.raftkms.signer.service.definitions;

import com.google.protobuf.ByteString;
import io.raftkms.signer.io.Json;
import io.raftkms.signer.service.export.SignedStatement;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;

/** A definition with an intact signature. Whether its signer may define anything is for {@link DefinitionTrust} to say. */
public record SignedDefinition(ByteString bytes, SignedStatement envelope, DefinitionStatement statement) {
    /** @throws IllegalArgumentException saying what is wrong with the bytes */
    public static SignedDefinition read(ByteString bytes) {
        SignedStatement envelope = SignedStatement.open(bytes.toByteArray(), "a definition");
        try {
            DefinitionStatement statement = Json.STRICT.readValue(envelope.statement(), DefinitionStatement.class);
            if (statement == null) {
                throw new IllegalArgumentException("it is empty");
            }
            return new SignedDefinition(bytes, envelope, statement);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "it has a field or a value that this version of raftkms does not accept", e);
        }
    }

    static SignedDefinition sign(
            DefinitionStatement statement, X509Certificate certificate, PrivateKey key, SecureRandom random)
            throws GeneralSecurityException, IOException {
        return read(ByteString.copyFrom(
                SignedStatement.sign(Json.STRICT.writeValueAsBytes(statement), certificate, key, random)));
    }
}
