package io.panal.node.engine.containers;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the parsing of detach keys, and the detection of the detach sequence in a container's stdin.
class DetachKeysTest {
    @ParameterizedTest(name = "{0} ends the input {1}")
    @CsvSource({
        "'', 'ab\u0010\u0011cd', ab, true",
        "'', 'ab\u0010cd\u0011', 'ab\u0010cd\u0011', false",
        "'', 'a\u0010\u0010\u0011', 'a\u0010', true",
        "'ctrl-x', 'ab\u0018cd', ab, true",
        "'ctrl-a,q', 'x\u0001qy', x, true",
        "'ctrl-x', 'ab\u0010\u0011', 'ab\u0010\u0011', false"
    })
    void inputEndsAtTheDetachSequence(String keys, String typed, String passed, boolean detached) throws IOException {
        var input = new DetachKeys(new ByteArrayInputStream(typed.getBytes(US_ASCII)), DetachKeys.parse(keys));

        assertThat(new String(input.readAllBytes(), US_ASCII)).isEqualTo(passed);
        assertThat(input.isDetached()).isEqualTo(detached);
    }

    @Test
    void invalidKeysAreRefused() {
        assertThatThrownBy(() -> DetachKeys.parse("ctrl-1")).hasMessage("Invalid detach keys (ctrl-1) provided");
    }

    @Test
    void aKeyThatMayBeginTheSequenceIsHeldBackUntilTheNextOne() throws IOException {
        var typed = new ByteArrayInputStream("ls\u0010\u0011".getBytes(US_ASCII)) {
            @Override
            public synchronized int read(byte[] target, int offset, int length) {
                return super.read(target, offset, Math.min(1, length));
            }
        };
        var input = new DetachKeys(typed, DetachKeys.parse(""));
        byte[] piece = new byte[9];

        assertThat(input.read(piece)).isOne();
        assertThat(input.read(piece)).isOne();
        assertThat(input.read(piece)).isNegative();
        assertThat(input.isDetached()).isTrue();
    }
}
