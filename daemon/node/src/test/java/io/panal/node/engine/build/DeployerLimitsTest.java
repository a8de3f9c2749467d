package io.panal.node.engine.build;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.text.StackImageNames;
import io.panal.builder.dockerfile.BuildGuard;
import io.panal.images.reference.Reference;
import io.panal.kernel.system.DiskSpace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the limits of a deployer's build that a real build would take too long to reach.
class DeployerLimitsTest {
    @Test
    void aBuildThatNeverEndsIsStopped(@TempDir Path disk) {
        var watchdog =
                new BuildWatchdog(new BuildGuard(), disk, new BuildWatchdog.Limits(Duration.ofMillis(200), 0, 0));

        assertThatThrownBy(() -> watchdog.run(new LinkedBlockingQueue<String>()::take, () -> {}))
                .hasMessageContaining("takes at most");
        assertThat(watchdog.hasExhaustedDisk()).isFalse();
    }

    @ParameterizedTest(name = "{1} of {0} GiB free: {2} stay free")
    @CsvSource({"40, 30, 20", "40, 8, 2", "1000, 30, 5"})
    void aBuildLeavesDiskSpace(long total, long free, long left) {
        assertThat(BuildWatchdog.Limits.of(new DiskSpace(total << 30, free << 30, 0, 0, false))
                        .freeBytesMin())
                .isEqualTo(left << 30);
    }

    @ParameterizedTest
    @CsvSource({"false, 17", "true, 1"})
    void longOutputIsClippedButKeepsItsEnd(boolean isQuiet, int mebibytesMax) {
        List<String> sent = new ArrayList<>();
        var output = new BuildOutput(sent::add, isQuiet, true);

        Collections.nCopies(20 << 10, "x".repeat(1 << 10)).forEach(output);
        output.accept("the reason");
        output.sendWithheld();

        assertThat(sent.stream().mapToInt(String::length).sum()).isLessThan(mebibytesMax << 20);
        assertThat(sent.getLast()).endsWith("the reason");
    }

    @Test
    void differentStacksNeverShareAnImageName() {
        assertThat(Stream.of("shop", "Shop", "shop-", "s_hop", "s__hop", "s..hop")
                        .map(stack -> StackImageNames.of(stack, "Web")))
                .doesNotHaveDuplicates()
                .allSatisfy(
                        name -> assertThat(Reference.parse(name).storeName()).isEqualTo(name));
    }
}
