package io.panal.cli.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.model.ReleaseSource;
import io.panal.kernel.testing.RequiresPrograms;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests what a release records about a project's directory, with the real `git`.
@RequiresPrograms("git")
class GitCheckoutTest {
    private static final Map<String, String> ENVIRONMENT = Map.of("PATH", "/usr/bin:/bin");

    @TempDir
    private Path directory;

    private ReleaseSource readAfter(String script) throws IOException, InterruptedException {
        var shell = new ProcessBuilder("sh", "-ec", "mkdir -p app; " + script).directory(directory.toFile());
        shell.environment().clear();
        shell.environment().putAll(ENVIRONMENT);
        assertThat(shell.start().waitFor()).isZero();
        return new GitCheckout(directory.resolve("app"), ENVIRONMENT).read();
    }

    @Test
    void theSourceFollowsTheWorkingTree() throws IOException, InterruptedException {
        String commit = "git add .; git -c user.name=a -c user.email=a@shop.test commit -q -m ";
        assertThat(readAfter("touch app/a")).isEqualTo(ReleaseSource.NONE);
        assertThat(readAfter("git init -q")).isEqualTo(new ReleaseSource("", "", true, ""));

        ReleaseSource clean = readAfter(commit + "'Add the cart' -m Details");
        assertThat(clean.commit()).hasSize(40);
        assertThat(clean).isEqualTo(new ReleaseSource(clean.commit(), "Add the cart", false, ""));
        assertThat(readAfter("touch HEAD")).isEqualTo(new ReleaseSource(clean.commit(), "Add the cart", true, ""));
        assertThat(readAfter(commit + "\"$(printf 'a\\033[2J%0100000d' 0)\"").subject())
                .startsWith("a [2J00")
                .hasSize(203);

        assertThat(new GitCheckout(directory, Map.of("PATH", "/nowhere")).read())
                .isEqualTo(ReleaseSource.NONE);
        assertThatThrownBy(() -> readAfter("echo damaged >.git/index")).hasMessageContaining("try `git status`");
    }
}
