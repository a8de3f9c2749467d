package io.panal.kernel.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Gives the daemon a higher CPU priority than containers. Otherwise busy containers would delay DNS, heartbeats
/// and the leader's messages to nodes, and a leader with late heartbeats would lose the leadership.
///
/// Threads and processes inherit the priority of the starting thread.
public final class Priority {
    /// The nice value of the daemon's threads, which favours the daemon over containers.
    private static final int RAISED_NICE = -10;
    /// The OOM score adjustment that protects the daemon, as in the systemd units of Docker and of Panal's
    /// package.
    private static final int DAEMON_OOM_SCORE_ADJUSTMENT = -500;

    /// The file that adjusts how early the OOM killer picks this process.
    private static final Path OOM_SCORE = Path.of("/proc/self/oom_score_adj");
    /// The directory with one entry for each thread of this process.
    private static final Path THREADS_DIRECTORY = Path.of("/proc/self/task");
    /// The index of the session id in `/proc/thread-self/stat`, counted after the thread's name.
    private static final int SESSION_FIELD = 3;
    /// The index of the nice value in `/proc/thread-self/stat`, counted after the thread's name.
    private static final int NICE_FIELD = 16;
    /// The file that sets the nice value of this process's session. Kernels with SCHED_AUTOGROUP first divide CPU
    /// time between sessions, and then by priority inside each session.
    private static final Path AUTOGROUP_FILE = Path.of("/proc/self/autogroup");

    private Priority() {}

    /// Raises the CPU priority of all threads of this process to the nice value -10. Needs root.
    ///
    /// @throws IOException if the kernel refuses
    public static void raise() throws IOException {
        Set<String> raised = new HashSet<>();
        // A thread may have started a new one before its own priority was raised.
        for (Set<String> threads = listThreadIds(); raised.addAll(threads); threads = listThreadIds()) {
            for (String thread : threads) {
                raise(Integer.parseInt(thread));
            }
        }
        if (Files.exists(AUTOGROUP_FILE) && isSessionLeader()) {
            Files.writeString(AUTOGROUP_FILE, Integer.toString(RAISED_NICE));
        }
    }

    /// Makes the kernel kill containers before this process and its children when memory runs out. Needs root.
    public static void protectFromOomKiller() throws IOException {
        if (oomScoreAdjustment() > DAEMON_OOM_SCORE_ADJUSTMENT) {
            Files.writeString(OOM_SCORE, Integer.toString(DAEMON_OOM_SCORE_ADJUSTMENT));
        }
    }

    /// Returns this process's `oom_score_adj`, from -1000 to 1000, which child processes inherit.
    public static int oomScoreAdjustment() throws IOException {
        return Integer.parseInt(Files.readString(OOM_SCORE).strip());
    }

    /// Returns whether this process leads its session, as a systemd service does. A daemon started from a shell
    /// does not, and must not raise the shell's priority.
    private static boolean isSessionLeader() throws IOException {
        String process = Long.toString(ProcessHandle.current().pid());
        return readThreadStatFields()[SESSION_FIELD].equals(process);
    }

    /// Returns the fields of `/proc/thread-self/stat` after the thread's name, which is in parentheses and may
    /// contain blanks.
    private static String[] readThreadStatFields() throws IOException {
        String status = Files.readString(Path.of("/proc/thread-self/stat"));
        return status.substring(status.lastIndexOf(')') + 2).split(" ", -1);
    }

    private static Set<String> listThreadIds() throws IOException {
        try (Stream<Path> threads = Files.list(THREADS_DIRECTORY)) {
            return threads.map(thread -> thread.getFileName().toString()).collect(Collectors.toSet());
        }
    }

    /// Sets one thread's nice value to -10, and ignores a thread that has exited.
    private static void raise(int thread) throws IOException {
        try {
            SystemCalls.setPriority(thread, RAISED_NICE);
        } catch (KernelException refused) {
            boolean hasEnded = refused.error() == KernelException.ESRCH;
            if (!hasEnded) {
                throw refused;
            }
        }
    }

    /// Returns the `nice` prefix for a command line that resets the new process to normal priority; empty if the
    /// calling thread's priority is not raised.
    public static List<String> normalPriorityCommand() throws IOException {
        int nice = Integer.parseInt(readThreadStatFields()[NICE_FIELD]);
        return nice < 0 ? List.of("nice", "-n", Integer.toString(-nice)) : List.of();
    }
}
