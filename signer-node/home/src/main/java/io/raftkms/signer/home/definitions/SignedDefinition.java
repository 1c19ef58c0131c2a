package io.raftkms.signer.home.definitions;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.signer.io.Json;
import io.raftkms.signer.marks.export.SignedStatement;
import io.raftkms.signer.marks.export.StatementSigner;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.Optional;
import tools.jackson.core.JacksonException;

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
        } catch (JacksonException e) {
            throw new IllegalArgumentException(
                    "it has a field or a value that this version of raftkms does not accept", e);
        }
    }

    public static SignedDefinition sign(DefinitionStatement statement, StatementSigner signer)
            throws GeneralSecurityException, IOException {
        return read(ByteString.copyFrom(signer.sign(Json.STRICT.writeValueAsBytes(statement))));
    }

    /** Whether the other is the same definition, apart from who has signed it and when. */
    public boolean isSameAs(Optional<SignedDefinition> other) {
        return other.filter(one -> one.statement.isSameAs(statement)).isPresent();
    }

    /** The command that puts this definition in the place of the ledger's definition with that log index; 0 for none. */
    public Command.Define replacing(long index) {
        return new Command.Define(statement.name(), index, bytes);
    }
}
