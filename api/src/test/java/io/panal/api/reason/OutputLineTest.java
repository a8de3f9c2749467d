package io.panal.api.reason;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class OutputLineTest {
    @Test
    void aContainersOutputGetsNoKindEvenIfItReadsLikePanals() {
        String text = """
                The last output of shop_web.1, which ended with status 3:
                    no task runs
                no task runs
                    node one accepts another task""";

        List<OutputLine> lines = OutputLine.recoverMessages(text);

        assertThat(lines)
                .extracting(line -> line.reason().kind())
                .containsExactly("LAST_OUTPUT_BEFORE_EXIT", "", "NO_TASK_RUNS", "NODE_CLAUSE");
        assertThat(lines).extracting(OutputLine::text).isEqualTo(text.lines().toList());
    }

    @Test
    void theValuesOfAChangeGetNoKind() {
        String text = """
                ~ service shop_web: its tasks are replaced
                    + command: this or that
                    + command: run as root
                    + secrets: shop_key as key
                    - environment: WORD=(hidden)
                    + no task runs""";

        List<OutputLine> lines = OutputLine.recoverDifference(text);

        assertThat(lines)
                .extracting(line -> line.reason().kind())
                .containsExactly("OF_SERVICE", "", "", "BECAUSE", "BECAUSE", "");
        assertThat(lines).extracting(OutputLine::text).isEqualTo(text.lines().toList());
    }

    @Test
    void dockersWrappedWarningIsOneSentence() {
        String text = PreflightText.DIGEST_NOT_RECORDED.format("web:1") + "\nCreating service shop_web\n";

        assertThat(OutputLine.recoverMessages(text))
                .extracting(line -> line.reason().kind())
                .containsExactly("DIGEST_NOT_RECORDED", "CREATING_OBJECT");
    }
}
