package io.raftkms.signer.devices.pkcs11;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.signer.devices.pkcs11.Cryptoki.Token;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With a list of functions as a module has one, made of functions of this test. The offsets are those of the C header. */
class NativeCryptokiTest {
    private static final long PIN_INCORRECT = 0xA0;
    private static final long BUFFER_TOO_SMALL = 0x150;

    @AutoClose
    private final Arena arena = Arena.ofConfined();

    private final MemorySegment functions = arena.allocate(ADDRESS, 69);
    private final NativeCryptoki module = new NativeCryptoki(functions);
    private int present = 1;
    private MemorySegment pinCopy = MemorySegment.NULL;
    private byte[] pinSeen = {};

    @Test
    void findsATokenThatIsPluggedInBetweenTwoCalls() throws Exception {
        provide(5, "getSlotList", JAVA_BYTE, ADDRESS, ADDRESS.withTargetLayout(JAVA_LONG));
        provide(7, "getTokenInfo", JAVA_LONG, ADDRESS);

        assertThat(module.tokens())
                .containsExactly(new Token(40, "token 40", "S40", 0x400), new Token(41, "token 41", "S41", 0x400));
    }

    @Test
    void wipesItsCopyOfThePinAlsoAfterARefusal() throws Exception {
        provide(19, "login", JAVA_LONG, JAVA_LONG, ADDRESS, JAVA_LONG);
        byte[] pin = {'1', '3', '5', '7'};

        assertThatThrownBy(() -> module.login(1, pin, arena)).hasMessageContaining("CKR_PIN_INCORRECT");

        assertThat(pinSeen).containsExactly('1', '3', '5', '7');
        assertThat(pinCopy.toArray(JAVA_BYTE)).containsExactly(0, 0, 0, 0);
    }

    @Test
    void namesALibraryThatIsNoModule() {
        assertThatThrownBy(() -> NativeCryptoki.load(Path.of("libm.so.6")))
                .hasMessageStartingWith("libm.so.6 is not a PKCS#11 module");
    }

    @Test
    void saysWhyAModuleCannotBeLoaded(@TempDir Path directory) throws Exception {
        Path text = Files.writeString(directory.resolve("text.so"), "no library");

        assertThatThrownBy(() -> NativeCryptoki.load(text)).hasMessageContaining("cannot be loaded (" + text + ": ");
    }

    /** Puts a method of this test into a word of the list. */
    private void provide(int word, String method, MemoryLayout... parameters) throws ReflectiveOperationException {
        FunctionDescriptor descriptor = FunctionDescriptor.of(JAVA_LONG, parameters);
        MethodHandle target = MethodHandles.lookup().bind(this, method, descriptor.toMethodType());
        functions.setAtIndex(ADDRESS, word, Linker.nativeLinker().upcallStub(target, descriptor, arena));
    }

    long getSlotList(byte tokenPresent, MemorySegment list, MemorySegment count) {
        if (list.equals(MemorySegment.NULL)) {
            count.set(JAVA_LONG, 0, present++);
            return 0;
        }
        long room = count.get(JAVA_LONG, 0);
        count.set(JAVA_LONG, 0, present);
        for (int i = 0; i < present && i < room; i++) {
            list.reinterpret(8 * room).setAtIndex(JAVA_LONG, i, 40L + i);
        }
        return present > room ? BUFFER_TOO_SMALL : 0;
    }

    long getTokenInfo(long slot, MemorySegment target) {
        MemorySegment info = target.reinterpret(208).fill((byte) ' ');
        info.setString(0, "token " + slot);
        info.setString(80, "S" + slot);
        info.set(JAVA_LONG, 96, 0x400);
        return 0;
    }

    long login(long session, long user, MemorySegment pin, long length) {
        pinCopy = pin.reinterpret(length);
        pinSeen = pinCopy.toArray(JAVA_BYTE);
        return PIN_INCORRECT;
    }
}
