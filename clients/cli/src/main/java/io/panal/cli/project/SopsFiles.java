package io.panal.cli.project;

import io.panal.cli.command.Session;
import io.panal.compose.reading.FileSource;
import io.panal.compose.reading.FileSource.Result;
import io.panal.compose.reading.SopsFormat;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/// Decrypts a compose project's files with the user's `sops` program and keys. The plaintext passes only through a
/// pipe.
public final class SopsFiles implements FileSource {
    /// The underlying source of the possibly encrypted files.
    private final FileSource files;
    /// Supplies the environment for `sops`, and redacts decrypted values from the output.
    private final Session session;

    /// Caches decryption results by ciphertext. A key may require a passphrase or a touch, so each file is
    /// decrypted only once.
    private final Map<String, Result> decrypted = new HashMap<>();

    public SopsFiles(FileSource files, Session session) {
        this.files = files;
        this.session = session;
    }

    @Override
    public Result read(String path, int atMostBytes) {
        return files.read(path, atMostBytes);
    }

    @Override
    public Result decrypt(byte[] content, SopsFormat format) {
        session.hideValues();
        return decrypted.computeIfAbsent(
                new String(content, StandardCharsets.ISO_8859_1),
                _ -> findProgram("sops", session.variable("PATH"))
                        .map(sops -> run(sops, content, format))
                        .orElse(new Result.Unreadable("the program `sops` is not on your PATH: install it")));
    }

    @Override
    public void onDecryptedValue(String value) {
        session.hidden().add(value);
    }

    /// Finds a program in the absolute directories of the user's `PATH`.
    public static Optional<Path> findProgram(String name, String searchPath) {
        return Stream.of(searchPath.split(File.pathSeparator))
                .map(directory -> Path.of(directory, name))
                .filter(path -> path.isAbsolute() && Files.isRegularFile(path) && Files.isExecutable(path))
                .findFirst();
    }

    /// Pipes encrypted content through `sops --decrypt`, and returns the plaintext or the error.
    private Result run(Path sops, byte[] content, SopsFormat format) {
        String type = format.inputType();
        var command = new ProcessBuilder(
                sops.toString(), "--decrypt", "--input-type", type, "--output-type", type, "/dev/stdin");
        command.environment().clear();
        command.environment().putAll(session.environment());
        try (var scope = Executors.newVirtualThreadPerTaskExecutor()) {
            Process process = command.start();
            Future<byte[]> plain = scope.submit(process.getInputStream()::readAllBytes);
            Future<byte[]> errors = scope.submit(process.getErrorStream()::readAllBytes);
            Future<?> sent = scope.submit(() -> {
                try (OutputStream input = process.getOutputStream()) {
                    input.write(content);
                    return content.length;
                }
            });
            if (process.waitFor() != 0) {
                return new Result.Unreadable(
                        "sops ended with status %d: %s".formatted(process.exitValue(), sanitizeError(errors.get())));
            }
            sent.get();
            return new Result.Content(plain.get());
        } catch (IOException | ExecutionException failed) {
            return new Result.Unreadable("could not run %s: %s".formatted(sops, failed.getMessage()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return new Result.Unreadable("interrupted");
        }
    }

    /// Collapses the stderr of sops into one line and redacts hashes. For a modified file, sops prints the SHA-512
    /// of the plaintext values, which could confirm a guess.
    private static String sanitizeError(byte[] errors) {
        return new String(errors, StandardCharsets.UTF_8)
                .replaceAll("[0-9A-F]{128}", "(hidden)")
                .replaceAll("[\\s|]+", " ")
                .replaceFirst("[. ]+$", "");
    }
}
