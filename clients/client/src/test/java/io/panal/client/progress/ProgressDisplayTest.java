package io.panal.client.progress;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/// Tests the progress display on a terminal, without a terminal, and in quiet mode.
class ProgressDisplayTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final PrintStream printer = new PrintStream(out, true, StandardCharsets.UTF_8);

    private String output() {
        return out.toString(StandardCharsets.UTF_8);
    }

    /// Compares the control sequences with the docker client's output for `service create` with one task, on a
    /// terminal with 160 columns.
    @Test
    void aTerminalsLinesChangeInPlace() {
        var display = new ProgressDisplay(printer, true, false);

        display.updateLine("overall progress", "0 out of 1 tasks");
        display.updateLine("1/1", " ");
        display.updateBar("1/1", "preparing", 6, 9);
        display.printMessage("", "Operation continuing in background.");

        assertThat(output())
                .isEqualTo("\n\u001b[1A\u001b[2K\roverall progress: 0 out of 1 tasks \r\u001b[1B"
                        + "\n\u001b[1A\u001b[2K\r1/1:   \r\u001b[1B"
                        + "\u001b[1A\u001b[2K\r1/1: preparing [=================================>                 ] \r"
                        + "\u001b[1BOperation continuing in background.\n");
    }

    @Test
    void withoutATerminalProgressBarsAreOmitted() {
        var display = new ProgressDisplay(printer, false, false);

        display.updateLine("overall progress", "0 out of 1 tasks");
        display.updateBar("1/1", "preparing", 6, 9);
        display.updateLine("1/1", "no suitable node");

        assertThat(output()).isEqualTo("overall progress: 0 out of 1 tasks\n1/1: no suitable node\n");
    }

    @Test
    void quietModePrintsNothing() {
        var display = new ProgressDisplay(printer, true, true);

        display.updateLine("a", "b");
        display.printMessage("", "c");

        assertThat(output()).isEmpty();
    }
}
