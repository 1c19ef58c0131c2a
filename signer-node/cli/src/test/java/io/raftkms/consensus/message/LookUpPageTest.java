package io.raftkms.consensus.message;

import io.raftkms.signer.GeneratedPage;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class LookUpPageTest {
    @Test
    void pageIsWhatTheTablesSay() throws IOException {
        GeneratedPage.assertUpToDate("messages.md", LookUpPage.text(StatesTest.states()), getClass());
    }
}
