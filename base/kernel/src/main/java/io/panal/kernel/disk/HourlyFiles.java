package io.panal.kernel.disk;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;

/// A directory with a file for each owner and hour, within a fixed size and age. One owner's large files do not
/// displace the small files of others.
public record HourlyFiles(Path directory, long bytesMax) {
    /// The age at which a file is deleted.
    public static final Duration AGE_MAX = Duration.ofDays(31);

    private static final long BLOCK_BYTES = 4096;
    private static final long SECONDS_PER_HOUR = 3600;

    /// Returns the number of the hour in which a time lies.
    public static long hourOf(Instant time) {
        return Math.floorDiv(time.getEpochSecond(), SECONDS_PER_HOUR);
    }

    /// Returns the path of an owner's file, which need not exist.
    public Path resolve(String owner, long hour) {
        return directoryOf(owner).resolve(Long.toString(hour));
    }

    private Path directoryOf(String owner) {
        return directory.resolve("_" + URLEncoder.encode("%.200s".formatted(owner), StandardCharsets.UTF_8));
    }

    /// Appends to an owner's file. After a failure, such as a full disk, the file is as before.
    public void append(String owner, long hour, byte[] bytes) throws IOException {
        createDirectory(owner);
        try (var file = new RandomAccessFile(resolve(owner, hour).toFile(), "rw")) {
            long size = file.length();
            try {
                file.seek(size);
                file.write(bytes);
            } catch (IOException failed) {
                file.setLength(size);
                throw failed;
            }
        }
    }

    /// Replaces an owner's file as a whole.
    public void replace(String owner, long hour, byte[] bytes) throws IOException {
        createDirectory(owner);
        Path next = Files.write(directory.resolve("next"), bytes);
        Files.move(next, resolve(owner, hour), StandardCopyOption.ATOMIC_MOVE);
    }

    private void createDirectory(String owner) throws IOException {
        Files.createDirectories(
                directoryOf(owner), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /// Returns the hours from `since` to `until` for which an owner has a file, oldest first.
    public List<Long> listHours(String owner, Instant since, Instant until) throws IOException {
        return listHours(directoryOf(owner)).stream()
                .filter(hour -> hour >= hourOf(since) && hour <= hourOf(until))
                .toList();
    }

    private static List<Long> listHours(Path ofOwner) throws IOException {
        return Directories.listIfPresent(ofOwner).stream()
                .map(file -> String.valueOf(file.getFileName()))
                .filter(name -> name.matches("[0-9]{1,12}"))
                .map(Long::valueOf)
                .sorted()
                .toList();
    }

    /// The files of one owner, oldest first, and the space that they take.
    private record Share(Deque<Path> files, long bytes) {}

    /// Deletes the files that are too old, and then the oldest ones of the largest owner until the rest fits.
    public void trim(Instant now) throws IOException {
        var shares = new PriorityQueue<>(Comparator.comparingLong(Share::bytes).reversed());
        for (Path ofOwner : Directories.listIfPresent(directory)) {
            if (Files.isDirectory(ofOwner)) {
                shares.add(deleteOld(ofOwner, hourOf(now.minus(AGE_MAX))));
            }
        }
        long total = shares.stream().mapToLong(Share::bytes).sum();
        while (total > bytesMax) {
            Share largest = shares.remove();
            Path oldest = largest.files().removeFirst();
            long bytes = measure(oldest);
            Files.deleteIfExists(oldest);
            total -= bytes;
            shares.add(new Share(largest.files(), largest.bytes() - bytes));
        }
    }

    private static Share deleteOld(Path ofOwner, long firstHour) throws IOException {
        Deque<Path> files = new ArrayDeque<>();
        long bytes = 0;
        for (long hour : listHours(ofOwner)) {
            Path file = ofOwner.resolve(Long.toString(hour));
            if (hour < firstHour) {
                Files.deleteIfExists(file);
            } else {
                files.add(file);
                bytes += measure(file);
            }
        }
        if (Directories.isEmpty(ofOwner)) {
            Files.delete(ofOwner);
        }
        return new Share(files, bytes);
    }

    private static long measure(Path file) throws IOException {
        return Math.ceilDiv(Files.size(file), BLOCK_BYTES) * BLOCK_BYTES;
    }
}
