package io.raftkms.testing;

import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/** Limits the tries of every jqwik property, unless the {@link Effort} is full. */
public final class FewTries implements AroundPropertyHook {
    private static final int MOST_TRIES = 50;

    @Override
    public PropagationMode propagateTo() {
        return PropagationMode.ALL_DESCENDANTS;
    }

    @Override
    public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property) {
        if (!Effort.isFull()) {
            context.attributes()
                    .setTries(Math.min(MOST_TRIES, context.attributes().tries().orElse(MOST_TRIES)));
        }
        return property.execute();
    }
}
