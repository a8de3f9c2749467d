package io.panal.builder.dockerfile;

import io.panal.containers.lifecycle.FileArchive;
import io.panal.images.archive.FileNames;
import io.panal.images.archive.TarWriter;
import io.panal.images.outside.OutboundSettings;
import io.panal.images.outside.TlsFailures;
import io.panal.kernel.system.FileTrees;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Downloads git repositories for `ADD` and as contexts, with this host's git.
final class Repositories {
    /// Matches a git URL of the form `remote#reference:directory`, and captures the three parts.
    private static final Pattern ADDRESS =
            Pattern.compile("((?:git|ssh)://[^#]+|git@[^#:]+:[^#]+|https?://[^#?]+\\.git)(?:#([^:]*)(?::(.*))?)?");
    /// Captures the scheme and host of an HTTP(S) URL, skipping any user and password.
    private static final Pattern SERVER = Pattern.compile("(https?://)(?:[^/@]*@)?([^/]+)/");
    /// Matches curl's message for a failed certificate verification, with GnuTLS or OpenSSL.
    private static final Pattern CERTIFICATE_ERROR = Pattern.compile("verification failed|SSL certificate problem");

    /// Limits how much of a git command's stdout or stderr is read.
    private static final int OUTPUT_BYTES_MAX = 2000;

    private Repositories() {}

    /// A parsed git URL of the form `remote#reference:directory`.
    ///
    /// @param reference the branch, tag or commit; empty for the server's default
    /// @param directory the subdirectory to copy; empty for all files
    record Address(String remote, String reference, String directory) {
        boolean isSsh() {
            return remote.startsWith("ssh:") || remote.startsWith("git@");
        }

        /// Returns the URL without the HTTP user and password, for messages and for `.git`, which may end up
        /// in an image.
        String withoutLogin() {
            Matcher server = SERVER.matcher(remote);
            return server.lookingAt() ? server.replaceFirst("$1$2/") : remote;
        }
    }

    /// Parses a git URL of the form `remote#reference:directory`; empty for any other string.
    static Optional<Address> parseAddress(String word) {
        Matcher parts = ADDRESS.matcher(word);
        return parts.matches()
                ? Optional.of(new Address(
                        parts.group(1),
                        Optional.ofNullable(parts.group(2)).orElse(""),
                        Optional.ofNullable(parts.group(3)).orElse("")))
                : Optional.empty();
    }

    /// Checks out a commit, including submodules, and writes the files into a tar archive.
    ///
    /// @param keepsHistory whether to include `.git`
    /// @param commit the expected commit; empty to accept any
    /// @param secrets the provider of the SSH agent or token; the host's own keys are never used
    static void fetch(Address address, boolean keepsHistory, String commit, Build.SecretProvider secrets, Path archive)
            throws IOException, InterruptedException {
        Path place = Files.createTempDirectory(archive.getParent(), "repository-");
        try {
            Path clone = Files.createDirectory(place.resolve("files"));
            Git git = new Git(place, clone, credentials(address, secrets), DownloadLimit.of(address.withoutLogin()));
            String requested = address.reference().isEmpty() ? "HEAD" : address.reference();
            if (requested.startsWith("-")) {
                throw new BuildException("invalid reference of git: " + requested);
            }
            git.run("init", "--quiet", "--template=", ".");
            git.run("remote", "add", "origin", address.withoutLogin());
            git.run("checkout", "--quiet", "--detach", fetch(git, requested), "--");
            git.run("submodule", "--quiet", "update", "--init", "--recursive", "--depth=1");
            String head = git.run("rev-parse", "HEAD").strip();
            if (!commit.isEmpty() && !head.startsWith(commit)) {
                throw new BuildException("expected checksum to match %s, got %s".formatted(commit, head));
            }
            if (!keepsHistory) {
                FileTrees.delete(clone.resolve(".git"));
            }
            write(clone, address.directory(), archive);
        } finally {
            FileTrees.delete(place);
        }
    }

    /// Fetches a branch, tag or commit, shallowly if possible, and returns the revision to check out.
    private static String fetch(Git git, String requested) throws IOException, InterruptedException {
        try {
            git.run("fetch", "--quiet", "--depth=1", "--", "origin", requested);
            return "FETCH_HEAD";
        } catch (BuildException _) {
            // A plain web server does not support shallow fetches, and no server resolves an abbreviated commit
            // ID.
            boolean isCommit = requested.matches("[0-9a-f]{7,64}");
            git.run("fetch", "--quiet", "--", "origin", isCommit ? "+refs/heads/*:refs/remotes/origin/*" : requested);
            return isCommit ? requested : "FETCH_HEAD";
        }
    }

    /// Returns the environment variables that give git the client's SSH agent, or a login or token restricted to
    /// this server.
    ///
    /// Source: Docker's manual, "Git authentication for remote contexts".
    private static Map<String, String> credentials(Address address, Build.SecretProvider secrets) throws IOException {
        if (address.isSsh()) {
            return secrets.agent("default")
                    .map(socket -> Map.of("SSH_AUTH_SOCK", socket.toString()))
                    .orElse(Map.of());
        }
        Matcher server = SERVER.matcher(address.remote());
        if (!server.lookingAt()) {
            return Map.of();
        }
        String site = server.group(1) + server.group(2) + "/";
        Map<String, String> variables = new HashMap<>(Map.of(
                "GIT_CONFIG_COUNT",
                "1",
                "GIT_CONFIG_KEY_0",
                "url.%s.insteadOf".formatted(server.group()),
                "GIT_CONFIG_VALUE_0",
                site));
        for (String suffix : List.of("." + server.group(2), "")) {
            Optional<String> header = readSecret(secrets, "GIT_AUTH_HEADER" + suffix);
            if (header.isEmpty()) {
                header = readSecret(secrets, "GIT_AUTH_TOKEN" + suffix)
                        .map(token -> ("x-access-token:" + token).getBytes(StandardCharsets.UTF_8))
                        .map(login -> "basic " + Base64.getEncoder().encodeToString(login));
            }
            if (header.isPresent()) {
                variables.put("GIT_CONFIG_COUNT", "2");
                variables.put("GIT_CONFIG_KEY_1", "http.%s.extraheader".formatted(site));
                variables.put("GIT_CONFIG_VALUE_1", "Authorization: " + header.get());
                break;
            }
        }
        return variables;
    }

    /// Returns the client's build secret with this ID as a string without control characters; empty if unknown.
    private static Optional<String> readSecret(Build.SecretProvider secrets, String secret) throws IOException {
        return secrets.secret(secret)
                .map(bytes -> new String(bytes, StandardCharsets.UTF_8).replaceAll("\\p{Cntrl}", ""));
    }

    /// Packs a directory of a git checkout into a tar archive. Rejects a symlink that leaves the checkout.
    private static void write(Path clone, String directory, Path archive) throws IOException {
        // Only directories inside the repository are accepted, because a link in it may lead anywhere.
        Path requested = clone.resolve(FileNames.path(FileNames.clean(directory)));
        if (!Files.isDirectory(requested) || !requested.toRealPath().startsWith(clone.toRealPath())) {
            throw new BuildException("the repository has no directory " + directory);
        }
        try (var out = new BufferedOutputStream(Files.newOutputStream(archive), 1 << 16)) {
            TarWriter tar = new TarWriter(out);
            FileArchive.write(tar, requested.toRealPath(), ".");
            tar.finish();
        }
    }

    /// Runs git without any host, user or repository configuration, which could specify programs to execute.
    ///
    /// @param home the directory for git's own files
    /// @param files the working directory
    private record Git(Path home, Path files, Map<String, String> credentials, DownloadLimit limit) {
        /// The `GIT_SSH_COMMAND`, which ignores the host's SSH configuration and keys, and rejects unknown
        /// servers.
        private static final String SSH =
                "ssh -F /dev/null -o BatchMode=yes -o IdentityFile=/dev/null -o StrictHostKeyChecking=yes";

        /// Runs a git command within the download limits, and returns the first 2,000 bytes of stdout.
        String run(String... words) throws IOException, InterruptedException {
            List<String> command = new ArrayList<>(List.of(
                    "git",
                    "-c",
                    "protocol.file.allow=never",
                    "-c",
                    "http.lowSpeedLimit=1",
                    "-c",
                    "http.lowSpeedTime=" + DownloadLimit.IDLE_TIMEOUT.toSeconds()));
            command.addAll(List.of(words));
            Path stdout = home.resolve("printed");
            Path stderr = home.resolve("complaints");
            ProcessBuilder builder = new ProcessBuilder(command)
                    .directory(files.toFile())
                    .redirectOutput(stdout.toFile())
                    .redirectError(stderr.toFile());
            Map<String, String> environment = builder.environment();
            environment.keySet().removeAll(Set.of("SSH_AUTH_SOCK", "XDG_CONFIG_HOME"));
            environment.putAll(OutboundSettings.ofProcess().variables());
            if (environment.containsKey("SSL_CERT_FILE")) {
                // Debian's git does not read OpenSSL's variables.
                environment.putIfAbsent("GIT_SSL_CAINFO", environment.get("SSL_CERT_FILE"));
            }
            environment.putAll(Map.of(
                    "GIT_TERMINAL_PROMPT", "0",
                    "GIT_CONFIG_NOSYSTEM", "1",
                    "GIT_CONFIG_GLOBAL", "/dev/null",
                    "GIT_ALLOW_PROTOCOL", "http:https:git:ssh",
                    "GIT_SSH_COMMAND", SSH,
                    "HOME", home.toString()));
            environment.putAll(credentials);
            Process process;
            try {
                process = builder.start();
            } catch (IOException missing) {
                throw new BuildException(
                        "a build from a repository needs git, which this host lacks: install it (Debian: apt-get install git)");
            }
            try {
                while (!process.waitFor(1, TimeUnit.SECONDS)) {
                    limit.check(0);
                    limit.checkFreeSpace(files);
                }
                if (process.exitValue() != 0) {
                    String errorOutput = readTruncated(stderr);
                    String advice = CERTIFICATE_ERROR.matcher(errorOutput).find()
                            ? "; if the server has a private CA, put its PEM certificate "
                                    + TlsFailures.SYSTEM_TRUST_ADVICE
                            : "";
                    throw new BuildException("git %s failed: %s%s".formatted(words[0], errorOutput, advice));
                }
                return readTruncated(stdout);
            } finally {
                // git's child processes for the connection would otherwise continue.
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        }

        /// Returns the first 2,000 bytes of a file with git's output, as a trimmed string.
        private static String readTruncated(Path file) throws IOException {
            try (InputStream in = Files.newInputStream(file)) {
                return new String(in.readNBytes(OUTPUT_BYTES_MAX), StandardCharsets.UTF_8).strip();
            }
        }
    }
}
