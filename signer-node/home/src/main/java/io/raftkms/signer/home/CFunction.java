package io.raftkms.signer.home;

import static java.lang.foreign.MemoryLayout.PathElement.groupElement;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.NullMarked;

/**
 * A function of the C library of 64-bit Linux. It is linked only when it is called, because linking slows down the start
 * of a command. Every call throws an {@link UnsatisfiedLinkError} if Java cannot find the function.
 */
@NullMarked
public record CFunction(String name, FunctionDescriptor descriptor) {
    public static CFunction of(String name, MemoryLayout result, MemoryLayout... parameters) {
        return new CFunction(name, FunctionDescriptor.of(result, parameters));
    }

    /** Calls a function that returns an integer, which is negative if the function has failed and set {@code errno}. */
    public long call(Object... arguments) throws CFunctionException {
        StructLayout stateLayout = Linker.Option.captureStateLayout();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(stateLayout);
            MethodHandle function = link(Linker.Option.captureCallState("errno"));
            long result = ((Number) invoke(function.bindTo(state), arguments)).longValue();
            if (result < 0) {
                throw new CFunctionException(name, state.get(JAVA_INT, stateLayout.byteOffset(groupElement("errno"))));
            }
            return result;
        }
    }

    /** Calls a function that returns a pointer. */
    public MemorySegment pointer(Object... arguments) {
        return (MemorySegment) invoke(link(), arguments);
    }

    /** For a variadic function, or for a caller that cannot spare the time to adapt the arguments. */
    public MethodHandle link(Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        MemorySegment address = linker.defaultLookup().find(name).orElse(null);
        if (address == null) {
            throw new UnsatisfiedLinkError("cannot find " + name + " in the C library");
        }
        return linker.downcallHandle(address, descriptor, options);
    }

    private static Object invoke(MethodHandle function, Object... arguments) {
        try {
            return function.invokeWithArguments(arguments);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError("a C function throws no checked exception", e);
        }
    }
}
