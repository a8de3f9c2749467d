package io.panal.builder.dockerfile;

import io.panal.api.text.Printable;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.lifecycle.OutputReceiver;
import io.panal.containers.store.StoredImage;
import io.panal.images.manifest.Platform;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// A user's request for a build. The nested interfaces are the services that the caller must provide.
///
/// @param dockerfile the text of the Dockerfile
/// @param context an uncompressed tar archive or a directory of [ContextFile]s, which is not modified
/// @param contexts the `--build-context` sources, by name
/// @param ignored the `.dockerignore` patterns, if the client has sent ignored files too
public record Build(
        String dockerfile,
        Path context,
        Map<String, Context> contexts,
        Options options,
        SecretProvider secrets,
        List<String> ignored) {
    public Build {
        contexts = Map.copyOf(contexts);
        ignored = List.copyOf(ignored);
    }

    /// Creates a build request that ignores no file of the context.
    public Build(
            String dockerfile, Path context, Map<String, Context> contexts, Options options, SecretProvider secrets) {
        this(dockerfile, context, contexts, options, secrets, List.of());
    }

    /// The options of `docker build` that affect how a Dockerfile is run.
    ///
    /// @param arguments the `--build-arg` values
    /// @param labels the labels added to the final image
    /// @param target the name of the last stage to build; empty for the Dockerfile's last stage
    /// @param platform the target platform, see [BuildPlatform#parse]; empty for this host's platform
    /// @param cached whether to reuse the results of earlier builds
    /// @param noCacheStages the names of stages that reuse no results
    /// @param history the builder whose style the image history follows
    public record Options(
            Map<String, String> arguments,
            Map<String, String> labels,
            String target,
            String platform,
            boolean cached,
            Set<String> noCacheStages,
            BuildHistory history) {}

    /// A named source of files in addition to the main context (`--build-context`).
    public sealed interface Context {
        /// A named build context that consists of files.
        ///
        /// @param archive an uncompressed tar archive, which is not modified
        record Files(Path archive) implements Context {}

        /// A named build context that is an image.
        ///
        /// @param name the image reference, as written in `FROM`
        record Image(String name) implements Context {}
    }

    /// Provides the client's secrets and SSH agents for the duration of a build. The build stores neither.
    public interface SecretProvider {
        /// The provider for clients that offer no secrets and no SSH agent.
        SecretProvider NOTHING = new SecretProvider() {
            @Override
            public Optional<byte[]> secret(String id) {
                return Optional.empty();
            }

            @Override
            public Optional<Path> agent(String id) {
                return Optional.empty();
            }
        };

        /// Returns the value of the `--secret` with this ID; empty if the client has none.
        Optional<byte[]> secret(String id) throws IOException;

        /// Returns a Unix socket that forwards to the client's `--ssh` agent while the build runs; empty if
        /// the ID is unknown.
        Optional<Path> agent(String id) throws IOException;
    }

    /// The services of this host that a build uses.
    ///
    /// @param scratch a directory for temporary files
    /// @param scope the owner of the build's cache and images
    /// @param onStep the receiver of the digest of each step that the build creates or reuses; thread-safe
    public record Environment(
            Containers containers,
            BaseImageResolver bases,
            CommandRunner runner,
            Path scratch,
            BuildScope scope,
            Consumer<String> onStep) {
        /// Creates the environment of an administrator's build outside any stack.
        public Environment(Containers containers, BaseImageResolver bases, CommandRunner runner, Path scratch) {
            this(containers, bases, runner, scratch, BuildScope.HOST, _ -> {});
        }
    }

    /// Resolves the images that `FROM` and `--from` refer to.
    @FunctionalInterface
    public interface BaseImageResolver {
        /// Finds an image by name, pulling the image if necessary. Must be thread-safe.
        ///
        /// @param platform the required platform; empty to accept a stored image's platform, or else to pull
        ///     this host's
        /// @throws IOException with a message for users
        StoredImage image(String name, Optional<Platform> platform) throws IOException, InterruptedException;
    }

    /// Runs the commands of `RUN` instructions in containers. Must be thread-safe.
    @FunctionalInterface
    public interface CommandRunner {
        /// Runs a command in a container, and calls `after` before removing the container.
        ///
        /// @throws IOException with a message for users; a [BuildException] if the command has failed
        <T> T run(Command command, Step step, ResultReader<T> after) throws IOException, InterruptedException;

        /// Returns whether the container of a successful command is kept, including the container's files.
        default boolean keepsContainers() {
            return false;
        }
    }

    /// The command of a `RUN` instruction, with the settings of the container.
    ///
    /// @param image the image's name in the store
    /// @param arguments the command line, starting with the program
    /// @param environment the environment variables added to the image's
    /// @param directory the working directory; empty for `/`
    /// @param user the user; empty for root
    /// @param network the network mode: `none`, `host`, or empty for the build's network
    /// @param volumes the paths at which the command works on a copy, so that changes do not reach the image
    public record Command(
            String image,
            List<String> arguments,
            List<String> environment,
            String directory,
            String user,
            String network,
            List<Mount> mounts,
            List<String> volumes) {}

    /// The UID, GID and permissions of a mounted file or directory.
    ///
    /// @param mode the lower twelve bits of the Unix mode
    public record Access(long user, long group, int mode) {}

    /// Controls how concurrent commands share a cache mount (`RUN --mount=type=cache,sharing=...`).
    public enum Sharing {
        /// Concurrent commands use the same cache directory.
        SHARED,
        /// Each concurrent command gets a separate cache directory.
        PRIVATE,
        /// A command waits until no other command uses the cache directory.
        LOCKED
    }

    /// A `RUN --mount`: files that are available to a command, but do not become part of the image.
    public sealed interface Mount {
        /// Returns the absolute path of the mount point in the container.
        String target();

        /// A bind mount for a `RUN` command.
        ///
        /// @param source the path on this host
        record Files(Path source, String target, boolean readOnly) implements Mount {}

        /// A cache mount: a directory that persists between builds.
        ///
        /// @param fill the callback that writes the initial files of a new cache
        record Cache(String id, String target, boolean readOnly, Sharing sharing, Access access, CacheInitializer fill)
                implements Mount {}

        /// A tmpfs mount for a `RUN` command.
        ///
        /// @param sizeBytes the size limit; zero for the kernel's default
        record Tmpfs(String target, long sizeBytes) implements Mount {}

        /// A secret, mounted as a file that is never written to disk.
        record Secret(ByteBuffer content, String target, Access access) implements Mount {}
    }

    /// Supplies the initial content of a new cache mount.
    @FunctionalInterface
    public interface CacheInitializer {
        /// Writes the initial files into the empty cache directory.
        void populate(Path directory) throws IOException;
    }

    /// Reads the result from a container whose command has succeeded.
    @FunctionalInterface
    public interface ResultReader<T> {
        /// Reads the step's result from the container with this ID, before the container is removed.
        T read(String container) throws IOException;
    }

    /// Receives the progress of a build. Must be thread-safe, because independent stages run concurrently.
    public interface ProgressListener {
        /// Reports the start of a step, and returns the listener for that step's output and result.
        Step onStepStarted(Heading heading);

        /// Reports a lint warning: valid Dockerfile content that is probably a mistake.
        ///
        /// @param rule the name of the rule in `docker build --check`
        /// @param line the 1-based line of the Dockerfile
        void warn(String rule, String text, int line);

        /// Receives the last image of each stage before the target, in the order of the Dockerfile.
        default void onStageBuilt(StoredImage image) {}
    }

    /// Identifies a build step in progress output.
    ///
    /// @param stage the stage's name; `stage-0` and so on if unnamed
    /// @param number the 1-based number of the step in the whole build
    /// @param text the instruction, with URL credentials redacted
    /// @param place the position among the stage's steps that change files
    public record Heading(String stage, int number, int total, String text, StagePosition place) {
        public Heading {
            text = Printable.withoutLogins(text);
        }
    }

    /// A step's position among the file-changing steps of a stage, displayed as `2/5`.
    ///
    /// @param number the position, where 1 is `FROM`; zero for a step that changes no files
    public record StagePosition(int number, int total) {}

    /// Receives the progress of one step, on one thread except for [#output]. The last call is either
    /// [#onCompleted] or [#onFailed].
    public interface Step {
        /// Returns the receiver for the stdout and stderr of the step's command.
        OutputReceiver output();

        /// Reports a status message in the format of the classic builder: ` ---> Running in 0123456789ab`.
        ///
        /// @param line the message, without a line break
        void note(String line);

        /// Reports that the step has succeeded.
        ///
        /// @param cached whether the result of an earlier build was reused
        void onCompleted(boolean cached);

        /// Reports that the step has failed, with a message for the user.
        void onFailed(String message);
    }
}
