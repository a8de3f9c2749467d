package io.panal.client.deploy;

import io.panal.api.Hashes;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Label;
import io.panal.api.model.Route;
import io.panal.api.model.ScalePolicy;
import io.panal.api.model.ServiceExtensions.Schedule;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.VolumeUse;
import io.panal.api.setting.Setting;
import io.panal.api.volume.SystemPaths;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceSpecView;
import io.panal.compose.stack.StackPlan;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Turns the services of an environment's files into those of a preview: with their own host names, one task,
/// no published port, schedule, backup or standby, and asleep while nobody visits.
public final class PreviewSpecs {
    /// The labels of a route that name the environment's own hosts or certificate.
    private static final List<String> DROPPED_LABELS =
            List.of(Label.HTTPS_REDIRECT_FROM.key(), Label.HTTPS_CERTIFICATE.key(), Label.MAX_UNAVAILABLE.key());
    /// The longest part of a host name.
    private static final int DNS_LABEL_MAX = 63;

    private final StackPlan plan;
    /// The preview's name for each host of the files.
    private final Map<String, String> hosts = new LinkedHashMap<>();

    /// Chooses the host names: `STACK.DOMAIN` for the first, and `STACK-HOST.DOMAIN` for the others.
    ///
    /// @param domain the domain; if empty, the first host of the files
    /// @throws CommandFailure if the preview would share data with another stack, or lose a guard
    public PreviewSpecs(StackPlan plan, String domain) throws CommandFailure {
        this.plan = plan;
        for (ServiceSpec spec : plan.services()) {
            requireOwnData(spec);
            if (spec.routeClaim().isOfTraefik()) {
                throw CommandFailure.because(
                        "service %s has its routes from Traefik's labels, which a preview cannot rename: use the label %s"
                                .formatted(spec.name(), Label.HTTPS));
            }
        }
        List<String> originals = plan.services().stream()
                .flatMap(spec -> spec.settings().find(Label.HTTPS).stream())
                .flatMap(List::stream)
                .map(Route::host)
                .distinct()
                .sorted(Comparator.comparingInt(String::length))
                .toList();
        for (String host : originals) {
            String label = toDnsLabel(plan.name() + (hosts.isEmpty() ? "" : "-" + host.split("\\.", 2)[0]));
            String parent = "." + (domain.isEmpty() ? originals.getFirst().replace("*.", "") : domain);
            hosts.put(
                    host,
                    hosts.containsValue(label + parent)
                            ? toDnsLabel(label + "-" + hosts.size()) + parent
                            : label + parent);
        }
    }

    private static String toDnsLabel(String name) {
        String label =
                name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-").replaceFirst("-$", "");
        return label.length() <= DNS_LABEL_MAX ? label : "%.54s-%.8s".formatted(label, Hashes.hex(label));
    }

    private void requireOwnData(ServiceSpec spec) throws CommandFailure {
        for (ContainerSpec.Mount mount : spec.mounts()) {
            boolean isOwn = mount.isBind()
                    ? SystemPaths.isSystemPath(mount.source())
                    : !mount.type().equals("volume")
                            || mount.source().isEmpty()
                            || (mount.source().startsWith(plan.name() + "_") && VolumeUse.isNamedAndLocal(mount));
            if (!isOwn && !mount.readOnly()) {
                throw CommandFailure.because(
                        "a preview would write to %s, which other stacks use too: in service %s, mount a volume of the stack without `name` and `driver_opts`"
                                .formatted(mount.source(), spec.name()));
            }
        }
    }

    /// Changes the specs of the plan's target, and returns that target.
    public TargetStack applyTo(TargetStack target) {
        Set<String> awaited = plan.services().stream()
                .flatMap(spec -> spec.extensions().dependsOn().keySet().stream())
                .collect(Collectors.toSet());
        Map<String, ServiceSpec> planned =
                plan.services().stream().collect(Collectors.toMap(ServiceSpec::name, spec -> spec));
        for (ServiceSpecView spec : ServiceSpecView.listOf(target.services())) {
            ServiceSpec original = Objects.requireNonNull(planned.get(spec.name()));
            JsonObject labels = spec.make("Labels");
            labels.map().keySet().removeIf(key -> DROPPED_LABELS.contains(key) || key.startsWith(ScalePolicy.PREFIX));
            if (original.extensions().schedule().isPresent()) {
                labels.put(Label.SCHEDULE.key(), Json.plain(Map.of("cron", Schedule.MANUAL.cron())));
            }
            if (spec.mode().isReplicated()
                    && !original.taskTemplate().containerSpec().orElseThrow().hasSlotHostname()) {
                spec.replicated().put("Replicas", Math.min(1, original.replicas()));
            }
            if (spec.labels().containsKey(Label.HTTPS.key())) {
                labels.put(Label.HTTPS.key(), renameHosts(spec.labels().getOrDefault(Label.HTTPS.key(), "")));
                if (spec.replicated().number("Replicas") == 1 && !awaited.contains(spec.name())) {
                    labels.put(Label.SCALE_MIN.key(), "0").put(Label.SCALE_MAX.key(), "1");
                }
            }
            spec.endpointSpec().map().remove("Ports");
            Map<String, String> variables = spec.variables();
            variables.replaceAll((_, value) -> renameHosts(value));
            spec.putVariables(variables);
            spec.mounts()
                    .forEach(mount -> mount.volumeLabelsObject()
                            .map()
                            .keySet()
                            .removeIf(
                                    key -> key.startsWith(Setting.PREFIX) && !key.equals(Label.VOLUME_WRITERS.key())));
        }
        return target;
    }

    /// Replaces the environment's host names in a text, but not in an e-mail address or a longer name.
    public String renameHosts(String text) {
        if (hosts.isEmpty()) {
            return text;
        }
        String any = hosts.keySet().stream().map(Pattern::quote).collect(Collectors.joining("|"));
        return Pattern.compile("(?i)(?<![\\w.@*-])(" + any + ")(?![\\w-]|\\.\\w)")
                .matcher(text)
                .replaceAll(found -> hosts.getOrDefault(found.group().toLowerCase(Locale.ROOT), ""));
    }

    /// Returns the names of the preview's own volumes.
    public List<String> listVolumes() {
        return plan.services().stream()
                .flatMap(spec -> StackPlan.volumes(spec).stream())
                .map(VolumeUse::name)
                .filter(name -> name.startsWith(plan.name() + "_") && !name.contains(StackPlan.UNKNOWN_ID))
                .distinct()
                .toList();
    }
}
