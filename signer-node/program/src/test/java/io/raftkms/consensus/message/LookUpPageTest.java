package io.raftkms.consensus.message;

import io.raftkms.signer.GeneratedPage;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class LookUpPageTest {
    @Test
    void pageIsUpToDate() throws IOException {
        GeneratedPage.assertUpToDate("reference/messages.md", LookUpPage.text(FailureState.readAll()), getClass());
    }
}
