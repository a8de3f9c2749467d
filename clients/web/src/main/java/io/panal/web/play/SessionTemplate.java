package io.panal.web.play;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.api.reason.RefusalText;
import io.panal.api.reason.RequestText;
import io.panal.http.HttpRefusal;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineName;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The machines and workloads with which a playground session starts, as defined in a YAML file.
///
/// @param name the template's id, of lower-case letters, digits and hyphens
/// @param title the display title by language, `en` and `es`
/// @param networks the networks to create before the services, in the Engine API's format
/// @param secrets the secrets to create before the services, in the same format; each gets a random value
/// @param configs the configs, in the same format
/// @param services the service specs, in the Engine API's format
/// @param stacks the compose files, by stack name
/// @param checks the commands that succeed once the session is ready, run in the first manager or else the first
///     machine
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record SessionTemplate(
        String name,
        Map<String, String> title,
        List<Member> machines,
        List<Map<String, Object>> networks,
        List<Map<String, Object>> secrets,
        List<Map<String, Object>> configs,
        List<Map<String, Object>> services,
        Map<String, String> stacks,
        List<String> checks) {
    /// Replaces the collections that are missing in the YAML file with empty collections.
    public SessionTemplate {
        title = title == null ? Map.of() : Map.copyOf(title);
        machines = machines == null ? List.of() : List.copyOf(machines);
        networks = networks == null ? List.of() : List.copyOf(networks);
        secrets = secrets == null ? List.of() : List.copyOf(secrets);
        configs = configs == null ? List.of() : List.copyOf(configs);
        services = services == null ? List.of() : List.copyOf(services);
        stacks = stacks == null ? Map.of() : Map.copyOf(stacks);
        checks = checks == null ? List.of() : List.copyOf(checks);
    }

    /// The definition of one machine in a session template.
    ///
    /// @param role the swarm role, `manager` or `worker`; empty to stay outside the swarm
    /// @param labels the node's labels
    /// @param images the images to pull
    /// @param run the commands to run in order once the swarm is ready
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    public record Member(String name, String role, Map<String, String> labels, List<String> images, List<String> run) {
        /// Replaces the optional fields that are missing in the YAML file with empty values.
        public Member {
            role = role == null ? "" : role;
            labels = labels == null ? Map.of() : Map.copyOf(labels);
            images = images == null ? List.of() : List.copyOf(images);
            run = run == null ? List.of() : List.copyOf(run);
        }

        /// Creates a machine definition without labels, images or commands.
        static Member plain(String name, String role) {
            return new Member(name, role, Map.of(), List.of(), List.of());
        }
    }

    long managerCount() {
        return machines.stream()
                .filter(machine -> machine.role().equals("manager"))
                .count();
    }

    /// Validates the names, roles and number of machines, and returns this template.
    ///
    /// @param maxMachines the maximum number of machines in a session
    /// @throws HttpRefusal 400 with the first error
    SessionTemplate validate(int maxMachines) throws HttpRefusal {
        require(isName(name), RefusalText.TEMPLATE_NAME_INVALID.format(name));
        require(!machines.isEmpty(), RefusalText.TEMPLATE_WITHOUT_MACHINES.format(name));
        require(machines.size() <= maxMachines, RefusalText.TEMPLATE_TOO_LARGE.format(name));
        var names = new HashSet<String>();
        for (Member member : machines) {
            require(names.add(member.name()), RequestText.MACHINE_NAMED_TWICE.format(member.name()));
            require(
                    List.of("", "manager", "worker").contains(member.role()),
                    RequestText.UNKNOWN_MACHINE_ROLE.format(member.role()));
            try {
                MachineName _ = MachineName.of(member.name());
            } catch (MachineFailure wrong) {
                throw new HttpRefusal(400, String.valueOf(wrong.getMessage()));
            }
        }
        boolean needsSwarm =
                machines.stream().anyMatch(machine -> !machine.role().isEmpty())
                        || !services.isEmpty()
                        || !stacks.isEmpty();
        require(!needsSwarm || managerCount() > 0, RefusalText.TEMPLATE_WITHOUT_MANAGER.format(name));
        return this;
    }

    /// Returns whether the text is a valid template name: 1 to 63 lower-case letters, digits and hyphens, without
    /// a leading hyphen.
    private static boolean isName(@Nullable String text) {
        return text != null && text.matches("[a-z0-9][a-z0-9-]{0,62}");
    }

    /// Throws HTTP 400 with the message unless the validation condition holds.
    private static void require(boolean isMet, String message) throws HttpRefusal {
        if (!isMet) {
            throw new HttpRefusal(400, message);
        }
    }
}
