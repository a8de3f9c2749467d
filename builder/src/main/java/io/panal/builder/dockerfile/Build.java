package io.panal.builder.dockerfile;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.lifecycle.OutputReceiver;
import io.panal.containers.store.StoredImage;
import io.panal.core.text.Printable;
import io.panal.images.manifest.Platform;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// A user's request for a build, and the interfaces that a build needs from its caller.
///
/// @param dockerfile its text
/// @param context an uncompressed archive, which is not changed
/// @param contexts `--build-context`, by name
/// @param ignored patterns of `.dockerignore`, if the client has sent ignored files too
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

    /// A build that uses all files of its context.
    public Build(String dockerfile, Path context, Map<String, Context> contexts, Options options, SecretProvider secrets) {
        this(dockerfile, context, contexts, options, secrets, List.of());
    }

    /// @param arguments `--build-arg`
    /// @param labels added to the image at the end
    /// @param target name of the last stage to build; empty for the last one in the Dockerfile
    /// @param platform see [BuildPlatform#parse]; empty for this host's
    /// @param cached whether to reuse the results of earlier builds
    /// @param noCacheStages names of stages that do not reuse results
    /// @param history the builder whose style the image's history has
    public record Options(
            Map<String, String> arguments,
            Map<String, String> labels,
            String target,
            String platform,
            boolean cached,
            Set<String> noCacheStages,
            BuildHistory history) {}

    /// Files in addition to the main context.
    public sealed interface Context {
        /// @param archive uncompressed, and not changed
        record Files(Path archive) implements Context {}

        /// @param name the name in the form of `FROM`
        record Image(String name) implements Context {}
    }

    /// What a client lends to a build: secrets and its ssh agent. The build does not store them.
    public interface SecretProvider {
        /// For clients that lend nothing.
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

        /// The value of a `--secret`.
        Optional<byte[]> secret(String id) throws IOException;

        /// The agent of an `--ssh`: a socket that leads to the client's agent while the build runs.
        Optional<Path> agent(String id) throws IOException;
    }

    /// What a build uses on this host.
    ///
    /// @param scratch a directory for temporary files
    public record Environment(Containers containers, BaseImageResolver bases, CommandRunner runner, Path scratch) {}

    /// Finds the images that stages begin with.
    @FunctionalInterface
    public interface BaseImageResolver {
        /// Finds an image by name, and pulls it if necessary. Several threads may call this.
        ///
        /// @param platform empty for that of a stored image, or else this host's
        /// @throws IOException with a message for users
        StoredImage image(String name, Optional<Platform> platform) throws IOException, InterruptedException;
    }

    /// Runs commands. Several threads may call this.
    @FunctionalInterface
    public interface CommandRunner {
        /// Runs a command in a container, and calls `after` before it removes the container.
        ///
        /// @throws IOException with a message for users; a [BuildException] if the command has failed
        <T> T run(Command command, Step step, ResultReader<T> after) throws IOException, InterruptedException;

        /// Whether the container of a command that has succeeded stays, with its files.
        default boolean keepsContainers() {
            return false;
        }
    }

    /// @param image its name in the store
    /// @param arguments the program comes first
    /// @param environment added to the image's variables
    /// @param directory the working directory; empty for the root
    /// @param user empty for root
    /// @param network `none`, `host`, or empty for the build's network
    /// @param volumes paths at which the command works on a copy, so that the image does not get its changes
    public record Command(
            String image,
            List<String> arguments,
            List<String> environment,
            String directory,
            String user,
            String network,
            List<Mount> mounts,
            List<String> volumes) {}

    /// Owner and permissions of a file.
    ///
    /// @param mode the lower twelve bits
    public record Access(long user, long group, int mode) {}

    /// Whether several commands may use a cache at the same time.
    public enum Sharing {
        /// They may use the same cache.
        SHARED,
        /// Each of them gets a cache of its own.
        PRIVATE,
        /// They wait for each other.
        LOCKED
    }

    /// Files that a command sees, but that do not become part of the image.
    public sealed interface Mount {
        /// The absolute path in the container.
        String target();

        /// @param source path on this host
        record Files(Path source, String target, boolean readOnly) implements Mount {}

        /// A directory that remains after the build.
        ///
        /// @param fill writes the first files into a new cache
        record Cache(String id, String target, boolean readOnly, Sharing sharing, Access access, CacheInitializer fill)
                implements Mount {}

        /// @param sizeBytes zero for the kernel's default
        record Tmpfs(String target, long sizeBytes) implements Mount {}

        /// A file that is never written to a disk.
        record Secret(ByteBuffer content, String target, Access access) implements Mount {}
    }

    /// Writes files into an empty directory.
    @FunctionalInterface
    public interface CacheInitializer {
        void populate(Path directory) throws IOException;
    }

    /// Reads the result from a container whose command has succeeded.
    @FunctionalInterface
    public interface ResultReader<T> {
        T read(String container) throws IOException;
    }

    /// Receives the progress of a build. Several threads call it, because independent stages run at the same time.
    public interface ProgressListener {
        Step onStepStarted(Heading heading);

        /// Reports something that is allowed, but probably a mistake.
        ///
        /// @param rule name of the rule in `docker build --check`
        /// @param line the line of the Dockerfile; the first is 1
        void warn(String rule, String text, int line);

        /// Receives the last image of each stage before the target, in the order of the Dockerfile.
        default void onStageBuilt(StoredImage image) {}
    }

    /// Describes a step.
    ///
    /// @param stage its name; `stage-0` and so on if it has none
    /// @param number the number of the step in the whole build; the first is 1
    /// @param text the instruction; the logins of its URLs are hidden
    /// @param place position among the steps of its stage that change files
    public record Heading(String stage, int number, int total, String text, StagePosition place) {
        public Heading {
            text = Printable.withoutLogins(text);
        }
    }

    /// @param number the first is 1, which is `FROM`; zero for a step that changes no files
    public record StagePosition(int number, int total) {}

    /// Receives the progress of one step, on one thread except for [#output]. The last call is either
    /// [#onCompleted] or [#onFailed].
    public interface Step {
        /// Receives the output of commands.
        OutputReceiver output();

        /// Receives the builder's own messages, in the form of the classic builder:
        /// ` ---> Running in 0123456789ab`.
        ///
        /// @param line the line without its line end
        void note(String line);

        /// @param cached whether the result of an earlier build was used
        void onCompleted(boolean cached);

        void onFailed(String message);
    }
}
