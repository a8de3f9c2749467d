package io.panal.node.engine.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.node.engine.formats.LogFrames;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class RelayedAnswerTest {
    private static final String HEAD =
            "HTTP/1.1 101 UPGRADED\r\ncontent-type: %s\r\n\r\n".formatted(LogFrames.MULTIPLEXED);
    private static final String FRAME = "\1\0\0\0\0\0\0\3abc";

    private final ByteArrayOutputStream client = new ByteArrayOutputStream();

    @Test
    void anErrorFollowsTheLastWholeFrameWhereverTheAnswerBreaks() throws IOException {
        String frames = FRAME.repeat(3);
        for (int length = 0; length <= frames.length(); length++) {
            client.reset();
            var answer = new RelayedAnswer(client);

            answer.pass((HEAD + frames.substring(0, length / 2)).getBytes(ISO_8859_1));
            answer.pass(frames.substring(length / 2, length).getBytes(ISO_8859_1));
            answer.fail("lost");

            assertThat(client.toString(ISO_8859_1))
                    .isEqualTo(HEAD + FRAME.repeat(length / FRAME.length()) + "\3\0\0\0\0\0\0\5lost\n");
        }
    }

    @Test
    void aTerminalsBytesPassUnchanged() throws IOException {
        String sent = HEAD.replace(LogFrames.MULTIPLEXED, LogFrames.RAW) + "$ ";
        var answer = new RelayedAnswer(client);

        answer.pass(sent.getBytes(ISO_8859_1));
        answer.fail("lost");

        assertThat(client.toString(ISO_8859_1)).isEqualTo(sent);
    }

    @Test
    void aNodeCannotMakeTheManagerHoldAHugeFrame() {
        byte[] sent = (HEAD + "\1\0\0\0\177\0\0\0").getBytes(ISO_8859_1);

        assertThatThrownBy(() -> new RelayedAnswer(client).pass(sent)).hasMessageContaining("2130706432 bytes");
    }
}
