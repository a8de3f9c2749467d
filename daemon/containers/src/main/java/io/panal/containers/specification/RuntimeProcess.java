package io.panal.containers.specification;

import io.panal.containers.plan.ContainerLimits;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.ProcessPlan;
import io.panal.containers.plan.TerminalSize;
import io.panal.containers.store.Accounts;
import io.panal.containers.store.ImageConfiguration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// The `process` section of an OCI runtime specification, for a container's main process or an exec.
///
/// @param arguments the command line, starting with the program
/// @param directory the absolute path of the working directory
public record RuntimeProcess(
        List<String> arguments,
        List<String> environment,
        String directory,
        Accounts.Identity identity,
        List<String> capabilities,
        List<ContainerLimits.Ulimit> ulimits,
        boolean terminal,
        boolean noNewPrivileges,
        Optional<TerminalSize> terminalSize) {
    /// The default `PATH` environment variable of a container's process.
    private static final String PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    /// Returns the command line from the entrypoint and command of the plan, with the image's values as defaults.
    ///
    /// @throws ContainersException if neither specifies a command
    public static List<String> arguments(ProcessPlan plan, ImageConfiguration.ImageProcess image)
            throws ContainersException {
        var arguments = new ArrayList<String>(plan.entrypoint().orElse(image.entrypoint()));
        arguments.addAll(plan.command().orElse(plan.entrypoint().isPresent() ? List.of() : image.command()));
        if (arguments.isEmpty()) {
            throw ContainersException.invalid("no command specified");
        }
        return arguments;
    }

    /// Merges lists of environment variables over the defaults `PATH`, `HOSTNAME` and `TERM`. A later value
    /// replaces an earlier value in place; a name without a value removes the variable.
    public static List<String> environment(String hostname, boolean terminal, List<List<String>> layers) {
        var variables = new LinkedHashMap<String, String>();
        put(variables, PATH);
        put(variables, "HOSTNAME=" + hostname);
        if (terminal) {
            put(variables, "TERM=xterm");
        }
        for (var layer : layers) {
            for (var variable : layer) {
                if (variable.contains("=")) {
                    put(variables, variable);
                } else {
                    variables.remove(variable);
                }
            }
        }
        return List.copyOf(variables.values());
    }

    /// Returns two lists of environment variables in dockerd's order: the requested variables, then the variables
    /// that only the image defines.
    public static List<List<String>> environmentLayers(List<String> requested, List<String> image) {
        var requestedNames =
                requested.stream().map(variable -> variable.split("=", 2)[0]).collect(Collectors.toSet());
        return List.of(
                requested,
                image.stream()
                        .filter(variable -> !requestedNames.contains(variable.split("=", 2)[0]))
                        .toList());
    }

    /// Stores a whole `NAME=value` string in the map under the variable's name.
    private static void put(Map<String, String> variables, String variable) {
        variables.put(variable.substring(0, variable.indexOf('=')), variable);
    }

    /// Serializes this process as the `process` object of an OCI runtime specification.
    public ObjectNode json() {
        var process = JsonMapper.shared().createObjectNode();
        process.put("terminal", terminal);
        if (terminal) {
            terminalSize.ifPresent(size ->
                    process.putObject("consoleSize").put("height", size.rows()).put("width", size.columns()));
        }
        var user = process.putObject("user");
        user.put("uid", identity.uid()).put("gid", identity.gid());
        var groups = user.putArray("additionalGids");
        identity.groups().forEach(groups::add);
        RuntimeSpecification.addStrings(process.putArray("args"), arguments);
        RuntimeSpecification.addStrings(process.putArray("env"), environment);
        process.put("cwd", directory);
        process.put("noNewPrivileges", noNewPrivileges);
        var sets = process.putObject("capabilities");
        boolean root = identity.uid() == 0;
        for (var set : List.of("bounding", "effective", "permitted")) {
            // As in Docker, processes of other users start without capabilities, and get them only from their
            // programs' files.
            RuntimeSpecification.addStrings(
                    sets.putArray(set), root || set.equals("bounding") ? capabilities : List.of());
        }
        var limits = process.putArray("rlimits");
        for (var limit : ulimits) {
            var entry = limits.addObject();
            entry.put("type", "RLIMIT_" + limit.name().toUpperCase(java.util.Locale.ROOT));
            entry.put("hard", toUnsigned(limit.hard())).put("soft", toUnsigned(limit.soft()));
        }
        return process;
    }

    /// Converts an rlimit to an unsigned number, because the specification represents unlimited (-1) as the
    /// largest unsigned value.
    private static java.math.BigInteger toUnsigned(long limit) {
        return new java.math.BigInteger(Long.toUnsignedString(limit));
    }
}
