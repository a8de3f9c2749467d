package io.panal.containers.lifecycle;

import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.ContainersSettings;
import io.panal.containers.plan.SecurityPlan;
import io.panal.containers.specification.Capabilities;
import io.panal.containers.specification.HostFeatures;
import io.panal.containers.specification.RuntimeProcess;
import io.panal.containers.store.Accounts;
import io.panal.containers.store.Containerd;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Starts and tracks the exec processes of all containers.
final class Executions {
    /// Generates exec IDs.
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final System.Logger LOG = System.getLogger(Executions.class.getName());
    /// The interval for detecting an exec process's exit if containerd's event was lost.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    private final Containerd containerd;
    private final ContainersSettings settings;
    /// Provides the settings of each container's main process, which an exec inherits.
    private final ContainerRecords records;
    /// Transfers data through the exec processes' stdin, stdout and stderr pipes.
    private final StreamPump pump;
    /// Provides the host's capabilities, for privileged execs.
    private final HostFeatures host;
    /// The exec processes that have not exited yet, by exec ID.
    private final Map<String, Execution> running = new ConcurrentHashMap<>();

    Executions(
            Containerd containerd,
            ContainersSettings settings,
            ContainerRecords records,
            StreamPump pump,
            HostFeatures host) {
        this.containerd = containerd;
        this.settings = settings;
        this.records = records;
        this.pump = pump;
        this.host = host;
    }

    /// Starts an exec process in a running container, and tracks the process until the exit.
    ///
    /// @param user the identity to run as; empty for the user of the container's main process
    Execution start(String container, ExecPlan plan, Optional<Accounts.Identity> user) throws IOException {
        var process = buildProcess(records.mainProcess(container), plan, user, host.capabilities());
        var bytes = new byte[32];
        RANDOM.nextBytes(bytes);
        var id = HexFormat.of().formatHex(bytes);
        var directory = settings.pipes(container);
        Files.createDirectories(directory);
        var streams = ProcessStreams.in(directory, id.substring(0, 16) + "-", plan.terminal(), plan.stdin());
        var execution = new Execution(containerd, pump, container, id, streams);
        // Registered first, because the process may exit before containerd responds to the start.
        running.put(id, execution);
        try {
            execution.start(JsonMapper.shared().writeValueAsBytes(process), plan.terminal());
            Thread.ofVirtual().name("exec-watch " + id).start(() -> pollForExit(execution));
            return execution;
        } catch (IOException failed) {
            running.remove(id);
            execution.release();
            throw failed;
        }
    }

    /// Polls until an exec process has exited, because no event arrives for an exit during a containerd restart or
    /// after the shim is killed.
    private void pollForExit(Execution execution) {
        try {
            while (execution.await(POLL_INTERVAL).isEmpty()) {
                OptionalInt code = execution.pollExitCode();
                if (code.isPresent()) {
                    onExited(execution.id(), code.getAsInt());
                }
            }
        } catch (IOException failed) {
            LOG.log(Level.WARNING, "cannot clean up after a process's end id=" + execution.id(), failed);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Builds an exec's OCI process from the container's main process and the plan's changes.
    ///
    /// All other settings are inherited, so that no confinement can be forgotten. As in Docker, a privileged exec
    /// gets more capabilities and nothing else.
    static ObjectNode buildProcess(
            JsonNode mainProcess, ExecPlan plan, Optional<Accounts.Identity> user, long hostCapabilities)
            throws ContainersException {
        if (plan.arguments().isEmpty()) {
            throw ContainersException.invalid("No exec command specified");
        }
        var capabilities = plan.privileged()
                ? Capabilities.of(privilegedSecurity(), hostCapabilities)
                : strings(mainProcess.path("capabilities").path("bounding"));
        var execProcess = new RuntimeProcess(
                plan.arguments(),
                RuntimeProcess.environment(
                        "", plan.terminal(), List.of(strings(mainProcess.path("env")), plan.environment())),
                plan.directory().orElse(mainProcess.path("cwd").asString("/")),
                user.orElseGet(() -> identity(mainProcess.path("user"))),
                capabilities,
                List.of(),
                plan.terminal(),
                false,
                plan.terminalSize());
        ObjectNode process = ((ObjectNode) mainProcess).deepCopy().without("consoleSize");
        return process.setAll(
                execProcess.json().retain("terminal", "consoleSize", "user", "args", "env", "cwd", "capabilities"));
    }

    /// Returns the security settings from which a privileged exec's capabilities are computed.
    private static SecurityPlan privilegedSecurity() {
        return new SecurityPlan(true, false, false, false, List.of(), List.of(), List.of(), Map.of());
    }

    /// Parses the UID, GID and additional groups from an OCI `process.user` object.
    private static Accounts.Identity identity(JsonNode user) {
        var groups = new ArrayList<Long>();
        user.path("additionalGids").forEach(group -> groups.add(group.asLong()));
        return new Accounts.Identity(
                user.path("uid").asLong(0), user.path("gid").asLong(0), List.copyOf(groups));
    }

    private static List<String> strings(JsonNode array) {
        return array.valueStream().map(JsonNode::asString).toList();
    }

    /// Records an exec process's exit code and cleans up. Ignores an unknown exec ID.
    void onExited(String id, int code) throws IOException {
        var execution = running.remove(id);
        if (execution != null) {
            execution.onExited(code);
        }
    }
}
