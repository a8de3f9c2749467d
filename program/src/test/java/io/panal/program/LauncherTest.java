package io.panal.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.cli.Cli;
import io.panal.cli.command.Session.Streams;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests how the `panal` launcher script builds, stores and starts the program. Uses a fake Java, a fake Maven,
/// and jars that differ only in content.
class LauncherTest {
    /// A fake `java` script that creates no class caches. As a daemon, the script prints the arguments and waits
    /// until stdin is closed.
    private static final String FAKE_JAVA = """
            #!/bin/sh
            case "$*" in *AOTCacheOutput* | *ArchiveClassesAtExit*) exit 1 ;; esac
            echo "runs $*"
            read -r _
            """;

    /// A fake Maven script that copies the only source file into the jar. Like Debian's Maven, the script prints
    /// an ANSI colour code on exit.
    private static final String FAKE_MAVEN = """
            #!/bin/sh
            trap 'printf "\\033[0m"' EXIT
            echo "$*" >>target/maven-calls
            echo '[INFO] Building Panal core 0.2.0       [2/22]'
            ! grep ERROR program/src/main/source || exit 1
            mkdir -p program/target/jars tools/tidy/target && echo >tools/tidy/target/class-path
            cp program/src/main/source program/target/jars/panal-program.jar
            """;

    @TempDir
    private Path testDirectory;

    private final List<Process> started = new ArrayList<>();
    private String heap = "";

    @BeforeEach
    void makeTree() throws IOException {
        Files.createDirectories(source().getParent());
        Files.createDirectories(sourceTree().resolve("setup"));
        Files.createDirectories(sourceTree().resolve("examples"));
        Files.copy(Path.of("..", "panal"), sourceTree().resolve("panal"));
        for (String script : List.of("setup/host.sh", "setup/compile.sh", "setup/caches.sh", "setup/build.sh")) {
            Files.copy(Path.of("..", script), sourceTree().resolve(script));
        }
        Path maven = Files.createDirectory(testDirectory.resolve("bin")).resolve("mvn");
        assertThat(Files.writeString(maven, FAKE_MAVEN).toFile().setExecutable(true))
                .isTrue();
        Path java = Files.createDirectories(testDirectory.resolve("jdk").resolve("bin"))
                .resolve("java");
        Files.writeString(java, FAKE_JAVA);
        assertThat(java.toFile().setExecutable(true)).isTrue();
        Files.writeString(testDirectory.resolve("jdk").resolve("release"), "JAVA_VERSION=\"25.0.1\"\n");
    }

    @AfterEach
    void killProcesses() {
        started.forEach(Process::destroyForcibly);
    }

    @Test
    void aBuildDoesNotChangeTheFilesOfRunningProcesses() throws IOException, InterruptedException {
        Path first = build("one");
        Process daemon = startDaemon();

        Path second = build("two");

        assertThat(second).isNotEqualTo(first);
        assertThat(first.resolve("lib").resolve("panal-program.jar")).hasContent("one");
        assertThat(build("three")).isNotEqualTo(second);
        assertThat(first).as("what the daemon runs from").exists();
        assertThat(second)
                .as("the one before, for a command that is just being started")
                .exists();

        daemon.getOutputStream().close();
        assertThat(daemon.waitFor(30, TimeUnit.SECONDS)).isTrue();
        Path last = build("four");
        assertThat(first).doesNotExist();
        assertThat(second).doesNotExist();
        assertThat(last.resolve("lib").resolve("panal-program.jar")).hasContent("four");
    }

    @Test
    void javaGetsNoClosedStandardStream() throws IOException, InterruptedException {
        build("one");
        Path program = sourceTree().resolve("panal");
        Path seen = testDirectory.resolve("seen");
        Files.writeString(
                testDirectory.resolve("jdk/bin/java"),
                "#!/bin/sh\ncd /proc/$$/fd; streams=$(readlink 0 1 2); echo $streams >" + seen);
        var closing = new ProcessBuilder("sh", "-c", "exec \"$0\" version <&- >&- 2>&-", program.toString());
        closing.environment().put("JAVA_HOME", testDirectory.resolve("jdk").toString());

        assertThat(closing.start().waitFor()).isZero();

        assertThat(seen).hasContent("/dev/null /dev/null /dev/null");
    }

    @Test
    void aBuildOfTheSameContentReusesTheStoredProgram() throws IOException, InterruptedException {
        Path first = build("one");
        Files.createFile(first.resolve("seen"));
        assertThat(build("one")).isEqualTo(first);
        assertThat(first.resolve("seen")).exists();
    }

    @Test
    void aBuildShowsItsProgressAndCompilesOnlyAfterAChange() throws IOException {
        Files.writeString(source(), "one");
        Path other = Files.createFile(source().resolveSibling("other"));
        assertThat(buildAndReadStderr()).contains("module  1 of 21: core").doesNotContain("\033");
        assertThat(buildAndReadStderr()).isEmpty();
        Files.delete(other);
        assertThat(buildAndReadStderr()).contains("core");
        Files.setLastModifiedTime(source(), FileTime.fromMillis(0));
        assertThat(buildAndReadStderr()).as("an older file has taken its place").contains("core");
    }

    @Test
    void aFailedBuildShowsItsErrorsEachTimeAndKeepsThePreviousProgram() throws IOException, InterruptedException {
        Path first = build("one");
        Files.writeString(source(), "[ERROR] cannot find symbol\n");
        assertThat(launch("build").waitFor()).isOne();
        assertThat(buildAndReadStderr())
                .contains("cannot find symbol", "the build failed")
                .doesNotContain("\033");
        assertThat(target().resolve("panal").toRealPath()).isEqualTo(first);
    }

    @Test
    void theLauncherBuildsNoTestsAndNeitherBuildUndoesTheOther() throws IOException, InterruptedException {
        Path calls = sourceTree().resolve("target/maven-calls");
        Path first = build("one");
        compileTests();
        assertThat(buildAndReadStderr()).isEmpty();
        compileTests();
        Files.createFile(Files.createDirectories(sourceTree().resolve("program/src/test"))
                .resolve("source"));
        assertThat(buildAndReadStderr()).isEmpty();

        assertThat(Files.readAllLines(calls))
                .map(call -> call.contains("maven.test.skip"))
                .containsExactly(true, false);
        assertThat(target().resolve("panal").toRealPath()).isEqualTo(first);
    }

    @Test
    void testsAreCompiledAgainAfterTheLauncherHasCompiledTheirModule() throws IOException, InterruptedException {
        Path test = Files.createFile(
                Files.createDirectories(target().resolve("test-classes")).resolve("A.class"));
        Files.setLastModifiedTime(test, FileTime.fromMillis(0));
        Files.createFile(Files.createDirectories(target().resolve("classes")).resolve("B.class"));
        Path _ = build("one");
        assertThat(test).exists();

        compileTests();

        assertThat(test).doesNotExist();
    }

    private void compileTests() throws IOException, InterruptedException {
        String script = "cd \"$0\" && . setup/host.sh && . setup/compile.sh && panal_compile tests";
        assertThat(start("/bin/sh", "-c", script, sourceTree().toString()).waitFor())
                .isZero();
    }

    private String buildAndReadStderr() throws IOException {
        return new String(launch("build").getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void aProgramDirectoryAtTheSymlinksPathIsKeptForRunningProcesses() throws IOException, InterruptedException {
        Path before = Files.createDirectories(target().resolve("panal").resolve("lib"));
        Files.writeString(before.resolve("panal-program.jar"), "old");
        Path first = build("one");
        assertThat(target().resolve("panal")).isSymbolicLink();
        assertThat(first.resolve("lib").resolve("panal-program.jar")).hasContent("one");
        assertThat(target().resolve("panal-before").resolve("lib").resolve("panal-program.jar"))
                .hasContent("old");
    }

    @Test
    void rootAddsTheDaemonsCachesOnceToAProgramThatAUserHasBuilt() throws IOException, InterruptedException {
        installFakeCommand("containerd", "");
        // Stands in for the training run, which writes the cache that a JVM option names.
        installFakeCommand("unshare", "for word; do case $word in *.new) echo cache >\"${word#*=}\"; esac; done");
        installFakeCommand("id", "echo 1000");
        Path program = build("one");
        assertThat(buildAndReadStderr()).isEmpty();
        assertThat(program.resolve("daemon.aot")).doesNotExist();

        installFakeCommand("id", "echo 0");

        assertThat(buildAndReadStderr()).contains("adding the daemon's class caches");
        assertThat(readJavaArguments(launch("daemon"))).contains("/daemon.aot:", "/manager.jsa ");
        assertThat(buildAndReadStderr()).isEmpty();
    }

    private void installFakeCommand(String name, String script) throws IOException {
        Path command = Files.writeString(testDirectory.resolve("bin").resolve(name), "#!/bin/sh\n" + script);
        assertThat(command.toFile().setExecutable(true)).isTrue();
    }

    @Test
    void aDaemonStartsFromBothOfItsCaches() throws IOException, InterruptedException {
        Path program = build("one");
        Files.createFile(program.resolve("daemon.aot"));
        assertThat(readJavaArguments(launch("daemon")))
                .contains("-XX:AOTCache=")
                .contains("/daemon.aot ");
        Files.createFile(program.resolve("manager.jsa"));
        assertThat(readJavaArguments(launch("daemon"))).contains("/daemon.aot:").contains("/manager.jsa ");
    }

    @Test
    void imageIsDockersCommandUnlessItHasTheLaunchersOptions() throws IOException, InterruptedException {
        Path program = build("one");
        assertThat(readJavaArguments(launch("image", "ls"))).endsWith(" image ls");
        assertThat(readJavaArguments(launch("image", "--help"))).endsWith(" image --help");
        assertThat(readJavaArguments(start(program.resolve("panal").toString(), "image")))
                .as("an installed Panal")
                .endsWith(" image");

        Process process = launch("image", "--arch");
        assertThat(process.getErrorStream()).asString(StandardCharsets.UTF_8).contains("panal image", "playground");
        assertThat(process.waitFor()).isOne();
    }

    @Test
    void invokedAsDockerMachineTheLauncherRunsTheMachineCommand() throws IOException, InterruptedException {
        Path _ = build("one");
        Path _ = Files.createSymbolicLink(sourceTree().resolve("docker-machine"), Path.of("panal"));
        assertThat(readJavaArguments(start("docker-machine", "ls", "-q"))).endsWith(" machine ls -q");
    }

    @Test
    void globalOptionsBeforeTheCommandChangeNeitherClassPathNorJavaOptions() throws IOException, InterruptedException {
        Path program = build("one");
        Files.createFile(program.resolve("lib/panal-web.jar"));
        String launcher = program.resolve("panal").toString();
        List<String> options = new ArrayList<>(
                List.of("--context luis", "-c daemon", "-cluis", "-Dc luis", "-D --context=luis -H lab"));
        Pattern.compile("(?m)^  (?:-., | {4})(--(?!version)\\w+( \\w+)?)  ")
                .matcher(readRootHelp())
                .results()
                .forEach(option -> options.add(option.group(1)));
        assertThat(options).contains("--tlskey string", "--tlsverify");

        for (String command : List.of("dashboard", "play ls", "lab status", "simulate", "selftest")) {
            String plain = readJavaArguments(start(launcher, command.split(" ")));
            for (String option : options) {
                assertThat(readJavaArguments(start(launcher, (option + " " + command).split(" "))))
                        .contains("panal-web.jar")
                        .isEqualTo(plain.replace("Main ", "Main " + option + " "));
            }
        }
        assertThat(readJavaArguments(launch("--config", "$a  '*", "info"))).endsWith("Main --config $a  '* info");
        assertThat(readJavaArguments(launch("--tlsverify", "daemon"))).endsWith("Main daemon --tlsverify");
    }

    private static String readRootHelp() {
        var help = new ByteArrayOutputStream();
        var out = new PrintStream(help, true, StandardCharsets.UTF_8);
        new Cli(List.of())
                .run(List.of("--help"), Map.of(), new Streams(InputStream.nullInputStream(), out, out, false));
        return help.toString(StandardCharsets.UTF_8);
    }

    @Test
    void buildWithImageArgumentsSuggestsDockerBuild() throws IOException, InterruptedException {
        Process build = launch("build", "-t", "app", ".");
        assertThat(build.errorReader().readLine()).endsWith("docker build -t app .");
        assertThat(build.waitFor()).isEqualTo(1);
    }

    @Test
    void onlyALargeHeapEnablesTheC2CompilerAndAnInvalidSizeIsRejected() throws IOException, InterruptedException {
        Path _ = build("one");
        heap = "1500m";
        assertThat(readJavaArguments(launch("daemon"))).contains("-Xmx1500m").doesNotContain("TieredStopAtLevel=4");
        heap = "4g";
        assertThat(readJavaArguments(launch("daemon")))
                .contains("-Xmx4g", "TieredStopAtLevel=4", "-XX:-UseBASE64Intrinsics");
        heap = "4 GB";
        assertThat(launch("daemon").errorReader().readLine()).contains("must be a size such as 512m or 4g");
    }

    /// Returns the arguments with which the launcher has called the fake Java.
    private static String readJavaArguments(Process process) throws IOException {
        return process.inputReader().readLine();
    }

    /// Returns the root of the fake source tree. The path contains a space, as users' paths may.
    private Path sourceTree() {
        return testDirectory.resolve("a tree");
    }

    private Path target() {
        return sourceTree().resolve("program").resolve("target");
    }

    private Path source() {
        return sourceTree().resolve("program/src/main/source");
    }

    private Path build(String content) throws IOException, InterruptedException {
        Files.writeString(source(), content);
        Process build = launch("build");
        String stderr = new String(build.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(build.waitFor()).as(stderr).isZero();
        try (Stream<Path> drafts = Files.list(target())) {
            assertThat(drafts.map(path -> path.getFileName().toString())).doesNotContain("panal.new");
        }
        return target().resolve("panal").toRealPath();
    }

    private Process startDaemon() throws IOException {
        Process daemon = launch("daemon");
        assertThat(daemon.getInputStream().read()).isEqualTo('r');
        return daemon;
    }

    private Process launch(String... words) throws IOException {
        return start("panal", words);
    }

    private Process start(String name, String... words) throws IOException {
        List<String> line = new ArrayList<>(List.of(sourceTree().resolve(name).toString()));
        line.addAll(List.of(words));
        ProcessBuilder builder = new ProcessBuilder(line);
        builder.environment().put("JAVA_HOME", testDirectory.resolve("jdk").toString());
        builder.environment().put("PATH", testDirectory.resolve("bin") + ":" + System.getenv("PATH"));
        builder.environment().put("PANAL_DAEMON_HEAP", heap);
        Process process = builder.start();
        started.add(process);
        return process;
    }
}
