package io.panal.volumes.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;

/// Provides shared fixtures for the volume transfer tests. Python creates and describes the file trees, so that
/// the verification is independent of the code under test.
final class Copies {
    private static final String PRELUDE = """
            import os, sys, stat, mmap, socket, struct, hashlib, random, shutil, fcntl
            def put(name, content, at=None):
                with open(name, 'wb' if at is None else 'r+b') as file:
                    file.seek(at or 0)
                    file.write(content)
            def noise(size): return os.urandom(size)
            M = 1 << 20
            """;
    private static final String DESCRIBE = """
            first = {}
            def show(path):
                s = os.lstat(path)
                what = ''
                if stat.S_ISREG(s.st_mode): what = hashlib.sha1(open(path, 'rb').read()).hexdigest()
                if stat.S_ISLNK(s.st_mode): what = os.readlink(path)
                names = sorted(os.listxattr(path, follow_symlinks=False))
                attributes = [(each, os.getxattr(path, each, follow_symlinks=False)) for each in names]
                print(path, oct(s.st_mode), s.st_uid, s.st_gid, s.st_mtime_ns, s.st_rdev, what, attributes,
                      first.setdefault(s.st_ino, path))
                if stat.S_ISDIR(s.st_mode):
                    for name in sorted(os.listdir(path)): show(path + b'/' + name)
            show(b'.')
            """;

    /// A Python script that creates a tree with every file type and every kind of attribute.
    static final String CREATE_ALL_FILE_TYPES = """
            os.makedirs('a/b/empty')
            put('a/large', noise(3 * M + 5)); put('a/small', b'small'); put('nothing', b'')
            put('one', noise(M)); os.link('one', 'a/b/two')
            put('little', b'linked'); os.link('little', 'a/little')
            put('holes', b'start'); put('holes', b'middle', 20 * M); os.truncate('holes', 40 * M)
            for name in [b'new\\nline', b'\\xff\\xfe', b'-rf', b' *?[x]\\\\ ', b'n' * 255, b'.rsync-filter']: put(name, b'- *')
            os.symlink('/etc/passwd', 'absolute'); os.symlink('../..', 'a/up'); os.lchown('a/up', 7, 8)
            os.mkfifo('fifo'); os.link('fifo', 'a/fifo'); os.mknod('device', 0o20600, os.makedev(1, 3))
            socket.socket(socket.AF_UNIX).bind('socket')
            put('program', b'#!'); os.chown('program', 4000000000, 54321); os.chmod('program', 0o6755)
            os.setxattr('program', 'security.capability', struct.pack('<5I', 0x2000001, 1 << 13, 0, 0, 0))
            os.setxattr('a/large', 'user.note', b'\\0\\1'); os.setxattr('a', 'user.rsync.%stat', b'x')
            os.setxattr('a/b', 'trusted.note', b'y'); os.setxattr('a/small', 'security.note', b'z')
            rules = [(1, 7, -1), (2, 5, 1234), (4, 5, -1), (16, 5, -1), (32, 0, -1)]
            acl = struct.pack('<I', 2) + b''.join(struct.pack('<HHi', *rule) for rule in rules)
            os.setxattr('a/small', 'system.posix_acl_access', acl); os.setxattr('a', 'system.posix_acl_default', acl)
            put('closed', b'secret'); os.chown('closed', 5, 5); os.chmod('closed', 0); os.utime('closed', ns=(0, 1))
            os.chown('.', 999, 998); os.chmod('.', 0o2710); os.setxattr('.', 'user.top', b'1')
            """;

    /// A Python script that modifies the tree of [#CREATE_ALL_FILE_TYPES], as a running service might between two
    /// copy passes.
    static final String MODIFY_FILES = """
            def unnoticed(name, content, at):
                before = os.stat(name)
                put(name, content, at)
                os.utime(name, ns=(before.st_atime_ns, before.st_mtime_ns))
            unnoticed('a/large', b'changed', M + 1); unnoticed('a/small', b'S', 0)
            for name, other in [('a/b/two', 'one'), ('a/little', 'little')]:
                os.remove(name); shutil.copy2(other, name); unnoticed(name, b'split', 0)
            put('holes', bytes(6), 20 * M); put('holes', b'late', 35 * M); os.truncate('holes', 35 * M + 2)
            put('nothing', noise(M)); os.link('closed', 'a/closed')
            os.rmdir('a/b/empty'); put('a/b/empty', b'file'); os.remove('absolute'); os.mkdir('absolute')
            os.utime('one', ns=(0, 5)); os.chown('a/large', 3, 3); os.utime('-rf'); os.remove(b'new\\nline'); os.removexattr('.', 'user.top'); os.chmod('.', 0o700)
            capability = os.getxattr('program', 'security.capability')
            put('program', b'!', 0); os.setxattr('program', 'security.capability', capability)
            """;

    private Copies() {}

    static String run(Path directory, String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    static String python(Path directory, String script) throws IOException, InterruptedException {
        return run(directory, "/usr/bin/python3", "-IS", "-c", PRELUDE + script);
    }

    static Process startPython(Path directory, String script) throws IOException {
        return new ProcessBuilder("/usr/bin/python3", "-ISu", "-c", PRELUDE + script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
    }

    static List<String> describeTree(Path data) throws IOException, InterruptedException {
        return python(data, DESCRIBE).lines().toList();
    }

    static void assertCopied(Path data, Path staging) throws IOException, InterruptedException {
        assertThat(python(staging.resolve("_data"), DESCRIBE).lines().toList())
                .isEqualTo(python(data, DESCRIBE).lines().toList());
        assertThat(staging.toFile().list()).containsExactly("_data");
    }

    /// Holds both sockets of a loopback TCP connection between a transfer's source and target.
    record Connection(Socket source, Socket target) implements AutoCloseable {
        static Connection open() throws IOException {
            try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                return new Connection(new Socket(server.getInetAddress(), server.getLocalPort()), server.accept());
            }
        }

        @Override
        public void close() throws IOException {
            source.close();
            target.close();
        }
    }

    /// Runs the sending or the receiving side of a transfer on a separate thread.
    record TransferThread(Thread thread, FutureTask<Boolean> result) {
        static TransferThread start(TransferConnection.ProtocolHandler work) {
            var result = new FutureTask<>((Callable<Boolean>) () -> {
                work.run();
                return true;
            });
            return new TransferThread(Thread.ofVirtual().start(result), result);
        }

        Throwable failure() throws InterruptedException {
            assertThat(thread.join(Duration.ofSeconds(60))).isTrue();
            return result.exceptionNow();
        }
    }

    /// Runs a copy pass from the sender into the staging directory over TCP.
    ///
    /// @return the number of bytes that the target read from the connection
    static long runPass(Pass pass, VolumeSender sender, Path staging) throws Exception {
        var bytes = new AtomicLong();
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket target = connectCountingSocket(server, bytes);
                Socket source = server.accept()) {
            TransferThread receiving =
                    TransferThread.start(() -> VolumeReceiver.receive(pass, target, staging, (_, _) -> {}));
            sender.send(pass, source);
            receiving.result().get();
        }
        return bytes.get();
    }

    static Socket connectCountingSocket(ServerSocket server, AtomicLong bytes) throws IOException {
        return new Socket(server.getInetAddress(), server.getLocalPort()) {
            @Override
            public InputStream getInputStream() throws IOException {
                return new FilterInputStream(super.getInputStream()) {
                    @Override
                    public int read(byte[] into, int start, int length) throws IOException {
                        int count = in.read(into, start, length);
                        bytes.addAndGet(count);
                        return count;
                    }
                };
            }
        };
    }

    /// Returns the processes whose sandbox root is below the directory.
    static List<ProcessHandle> sandboxedProcesses(Path directory) {
        return ProcessHandle.allProcesses()
                .filter(process -> {
                    try {
                        Path root = Files.readSymbolicLink(Path.of("/proc/" + process.pid(), "root"));
                        return root.startsWith(directory);
                    } catch (IOException ended) {
                        return false;
                    }
                })
                .toList();
    }
}
