package io.raftkms.signer.devices.pkcs11;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jna.Callback;
import com.sun.jna.CallbackReference;
import com.sun.jna.Memory;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Pointer;
import io.raftkms.signer.devices.pkcs11.Cryptoki.Token;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** With a list of functions as a module has one, made of functions of this test. */
class NativeCryptokiTest {
    private static final long BUFFER_TOO_SMALL = 0x150;

    interface GetSlotList extends Callback {
        long call(byte present, Pointer slots, Pointer count);
    }

    interface GetTokenInfo extends Callback {
        long call(long slot, Pointer info);
    }

    private int present = 1;

    @Test
    void findsATokenThatIsPluggedInBetweenTwoCalls() throws Exception {
        GetSlotList slots = (tokenPresent, list, count) -> {
            if (list == null) {
                count.setLong(0, present++);
                return 0;
            }
            long room = count.getLong(0);
            count.setLong(0, present);
            for (int i = 0; i < present && i < room; i++) {
                list.setLong(8L * i, 40 + i);
            }
            return present > room ? BUFFER_TOO_SMALL : 0;
        };
        GetTokenInfo info = (slot, target) -> {
            target.write(0, info("token " + slot), 0, Token.INFO_BYTES);
            return 0;
        };
        try (Memory functions = new Memory(8 * 69)) {
            functions.clear();
            functions.setPointer(8 * 5, CallbackReference.getFunctionPointer(slots));
            functions.setPointer(8 * 7, CallbackReference.getFunctionPointer(info));

            assertThat(new NativeCryptoki(NativeLibrary.getProcess(), functions).tokens())
                    .extracting(Token::label)
                    .containsExactly("token 40", "token 41");
        }
    }

    private static byte[] info(String label) {
        byte[] info = new byte[Token.INFO_BYTES];
        Arrays.fill(info, (byte) ' ');
        System.arraycopy(label.getBytes(StandardCharsets.US_ASCII), 0, info, 0, label.length());
        ByteBuffer.wrap(info).order(ByteOrder.nativeOrder()).putLong(96, 0x400);
        return info;
    }
}
