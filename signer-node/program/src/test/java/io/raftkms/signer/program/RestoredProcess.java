package io.raftkms.signer.program;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.ContextInitializer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** A start changes settings of its process, which here is the process of the tests. This restores them after each test. */
@NullMarked
final class RestoredProcess implements AfterEachCallback {
    @Override
    public void afterEach(ExtensionContext test) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler(null);
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        new ContextInitializer(context).autoConfig();
    }
}
