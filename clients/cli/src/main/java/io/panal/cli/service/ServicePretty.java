package io.panal.cli.service;

import io.panal.api.model.PortConfig;
import io.panal.api.text.Durations;
import io.panal.api.text.Sizes;
import io.panal.cli.template.FormatTemplates;
import io.panal.client.json.JsonObject;
import io.panal.client.text.Text;
import io.panal.client.view.ContainerSpecView;
import io.panal.client.view.MountView;
import io.panal.client.view.PortView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskSpecView;
import io.panal.client.view.TaskView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Formats a service for `service inspect --pretty`.
final class ServicePretty {
    /// The Go template with Docker's layout (docker/cli, cli/command/service/formatter.go). The field names are
    /// not available to users' templates.
    private static final String LAYOUT = """

            ID:\t\t{{.ID}}
            Name:\t\t{{.Spec.Name}}
            {{- if .Spec.Labels }}
            Labels:
            {{- range $k, $v := .Spec.Labels }}
             {{ $k }}{{if $v }}={{ $v }}{{ end }}
            {{- end }}{{ end }}
            Service Mode:
            {{- if .IsGlobal }}\tGlobal
            {{- else if .IsReplicated }}\tReplicated
            {{- if .Replicas }}
             Replicas:\t{{ .Replicas }}
            {{- end }}{{ end }}
            {{- with .Status }}
            UpdateStatus:
             State:\t\t{{ .State }}
            {{- if .Started }}
             Started:\t{{ .Started }}
            {{- end }}
            {{- if .Completed }}
             Completed:\t{{ .Completed }}
            {{- end }}
             Message:\t{{ .Message }}
            {{- end }}
            Placement:
            {{- if .Placement.Constraints }}
             Constraints:\t{{ .Placement.Constraints }}
            {{- end }}
            {{- if .Preferences }}
             Preferences:   {{ .Preferences }}
            {{- end }}
            {{- if .Placement.MaxReplicas }}
             Max Replicas Per Node:   {{ .Placement.MaxReplicas }}
            {{- end }}
            {{- with .Update }}
            UpdateConfig:
            {{- template "change" . }}
             Update order:      {{ .Order }}
            {{- end }}
            {{- with .Rollback }}
            RollbackConfig:
            {{- template "change" . }}
             Rollback order:    {{ .Order }}
            {{- end }}
            ContainerSpec:
             Image:\t\t{{ .Container.Image }}
            {{- if .Container.Args }}
             Args:\t\t{{ range $arg := .Container.Args }}{{ $arg }} {{ end }}
            {{- end -}}
            {{- if .Container.Env }}
             Env:\t\t{{ range $env := .Container.Env }}{{ $env }} {{ end }}
            {{- end -}}
            {{- if .Container.Dir }}
             Dir:\t\t{{ .Container.Dir }}
            {{- end -}}
            {{- if .HasInit }}
             Init:\t\t{{ .Container.Init }}
            {{- end -}}
            {{- if .Container.User }}
             User: {{ .Container.User }}
            {{- end }}
            {{- if or .Container.CapabilityAdd .Container.CapabilityDrop }}
            Capabilities:
            {{- if .Container.CapabilityAdd }}
             Add: {{ join .Container.CapabilityAdd ", " }}
            {{- end }}
            {{- if .Container.CapabilityDrop }}
             Drop: {{ join .Container.CapabilityDrop ", " }}
            {{- end }}
            {{- end }}
            {{- if .Container.Sysctls }}
            SysCtls:
            {{- range $k, $v := .Container.Sysctls }}
             {{ $k }}{{if $v }}: {{ $v }}{{ end }}
            {{- end }}{{ end }}
            {{- if .Container.Ulimits }}
            Ulimits:
            {{- range .Container.Ulimits }}
             {{ .Name }}: {{ .Soft }}:{{ .Hard }}
            {{- end }}{{ end }}
            {{- if .Mounts }}
            Mounts:
            {{- end }}
            {{- range $mount := .Mounts }}
             Target:\t{{ $mount.Target }}
              Source:\t{{ $mount.Source }}
              ReadOnly:\t{{ $mount.ReadOnly }}
              Type:\t\t{{ $mount.Type }}
            {{- end -}}
            {{- if .Container.Configs }}
            Configs:
            {{- range .Container.Configs }}
             Target:\t{{ .File.Name }}
              Source:\t{{ .ConfigName }}
            {{- end }}{{ end }}
            {{- if .Container.Secrets }}
            Secrets:
            {{- range .Container.Secrets }}
             Target:\t{{ .File.Name }}
              Source:\t{{ .SecretName }}
            {{- end }}{{ end }}
            {{- if .LogDriver }}
            Log Driver:
            {{- if .LogDriver.Name }}
             Name:\t\t{{ .LogDriver.Name }}
            {{- end }}
            {{- if .LogDriver.Options }}
             LogOpts:
            {{- range $k, $v := .LogDriver.Options }}
              {{ $k }}{{if $v }}:       {{ $v }}{{ end }}
            {{- end }}{{ end }}
            {{ end }}
            {{- if .HasResources }}
            Resources:
            {{- with .Reservations }}
             Reservations:
            {{- if .CPU }}
              CPU:\t\t{{ .CPU }}
            {{- end }}
            {{- if .Memory }}
              Memory:\t{{ .Memory }}
            {{- end }}{{ end }}
            {{- with .Limits }}
             Limits:
            {{- if .CPU }}
              CPU:\t\t{{ .CPU }}
            {{- end }}
            {{- if .Memory }}
              Memory:\t{{ .Memory }}
            {{- end }}
            {{- if .Pids }}
              PIDs:\t\t{{ .Pids }}
            {{- end }}{{ end }}{{ end }}
            {{- if .Networks }}
            Networks:
            {{- range $network := .Networks }} {{ $network }}{{ end }} {{ end }}
            Endpoint Mode:\t{{ .EndpointMode }}
            {{- if .Ports }}
            Ports:
            {{- range $port := .Ports }}
             PublishedPort = {{ $port.PublishedPort }}
              Protocol = {{ $port.Protocol }}
              TargetPort = {{ $port.TargetPort }}
              PublishMode = {{ $port.PublishMode }}
            {{- if $port.Address }}
              Address = {{ $port.Address }}
            {{- end }}
            {{- end }} {{ end -}}
            {{- with .Health }}
             Healthcheck:
              Interval = {{ .Interval }}
              Retries = {{ .Retries }}
              StartPeriod =\t{{ .StartPeriod }}
              Timeout =\t{{ .Timeout }}
              {{- if .Test }}
              Tests:
            \t{{- range $test := .Test }}
            \t Test = {{ $test }}
                {{- end }} {{ end -}}
            {{- end }}
            {{ define "change" }}
             Parallelism:\t{{ .Parallelism }}
            {{- if .Delay }}
             Delay:\t\t{{ .Delay }}
            {{- end }}
             On failure:\t{{ .FailureAction }}
            {{- if .Monitor }}
             Monitoring Period: {{ .Monitor }}
            {{- end }}
             Max failure ratio: {{ .MaxFailureRatio }}
            {{- end }}""";

    private ServicePretty() {}

    /// Renders a service in Docker's human-readable layout.
    ///
    /// @param networks the network names by ID
    static String show(ServiceView service, Map<String, String> networks, Instant now) {
        TaskSpecView task = service.spec().taskTemplate();
        ContainerSpecView container = task.containerSpec();
        Map<String, @Nullable Object> values = new HashMap<>(service.map());
        values.put("IsGlobal", service.isGlobal());
        values.put("IsReplicated", service.isReplicated());
        values.put("Replicas", service.at("Spec.Mode.Replicated.Replicas"));
        values.put("Status", updateStatusFields(service, now));
        values.put("Placement", task.placement().map());
        values.put("Preferences", preferences(task));
        values.put("Update", updateConfigFields(service, "Spec.UpdateConfig"));
        values.put("Rollback", updateConfigFields(service, "Spec.RollbackConfig"));
        values.put("Container", container.map());
        values.put("HasInit", container.hasInit());
        values.put("Mounts", mounts(container));
        values.put("LogDriver", task.hasLogDriver() ? task.at("LogDriver") : null);
        values.put("HasResources", task.hasResources());
        values.put("Reservations", resourceFields(new TaskView(task), "Resources.Reservations"));
        values.put("Limits", resourceFields(new TaskView(task), "Resources.Limits"));
        values.put("Networks", networks(task, networks));
        values.put("EndpointMode", endpointMode(service));
        values.put("Ports", ports(service));
        values.put("Health", healthcheckFields(container));
        return FormatTemplates.parse(LAYOUT).render(values) + "\n";
    }

    /// Returns the template fields for the service's latest rolling update; null if there was none.
    private static @Nullable Object updateStatusFields(ServiceView service, Instant now) {
        ServiceView.UpdateStatus status = service.updateStatus();
        if (status.state().isEmpty()) {
            return null;
        }
        boolean completed = status.state().equals("completed") && Text.isTimestampSet(status.completedAt());
        Map<String, @Nullable Object> fields = new HashMap<>();
        fields.put("State", status.state());
        fields.put(
                "Started",
                Text.isTimestampSet(status.startedAtText()) ? Text.formatAge(status.startedAtText(), now) : "");
        fields.put("Completed", completed ? Text.formatAge(status.completedAt(), now) : "");
        fields.put("Message", status.message());
        return fields;
    }

    /// Returns the template fields of each published port, including the host address.
    private static List<Map<String, @Nullable Object>> ports(ServiceView service) {
        List<Map<String, @Nullable Object>> ports = new ArrayList<>();
        for (PortView port : service.ports()) {
            ports.add(port.copy()
                    .put("Address", PortConfig.addressIn(port.name()))
                    .map());
        }
        return ports;
    }

    /// Formats a task template's placement preferences as `spread=LABEL`.
    private static List<String> preferences(TaskSpecView task) {
        List<String> preferences = new ArrayList<>();
        for (TaskSpecView.Preference preference : task.placement().preferences()) {
            preferences.add("spread=" + preference.spreadOver());
        }
        return preferences;
    }

    /// Returns the template fields of the update or rollback config at a JSON path; null if absent.
    private static @Nullable Object updateConfigFields(ServiceView service, String path) {
        ServiceSpecView.UpdateConfig config = new ServiceSpecView.UpdateConfig(service.tree(path));
        if (config.map().isEmpty()) {
            return null;
        }
        Map<String, @Nullable Object> fields = new HashMap<>(config.map());
        fields.put("Delay", duration(config.delayNanos()));
        fields.put("Monitor", duration(config.monitorNanos()));
        fields.put("MaxFailureRatio", config.maxFailureRatio());
        return fields;
    }

    /// Formats a duration like Go; returns an empty string for zero.
    private static String duration(long nanoseconds) {
        return nanoseconds == 0 ? "" : Durations.format(nanoseconds);
    }

    /// Returns the template fields of each mount, with defaults for the source and the read-only flag.
    private static List<Map<String, @Nullable Object>> mounts(ContainerSpecView container) {
        List<Map<String, @Nullable Object>> mounts = new ArrayList<>();
        for (MountView mount : container.mounts()) {
            Map<String, @Nullable Object> fields = new HashMap<>(mount.map());
            fields.put("Source", mount.source());
            fields.put("ReadOnly", mount.isReadOnly());
            mounts.add(fields);
        }
        return mounts;
    }

    /// Returns the template fields of the resource limits or reservations at a JSON path; null if absent.
    private static @Nullable Object resourceFields(TaskView task, String path) {
        JsonObject resources = task.tree(path);
        if (resources.map().isEmpty()) {
            return null;
        }
        Map<String, @Nullable Object> fields = new HashMap<>();
        fields.put("CPU", resources.number("NanoCPUs") / 1e9);
        long memory = resources.number("MemoryBytes");
        fields.put("Memory", memory == 0 ? "" : Sizes.binary(memory));
        fields.put("Pids", resources.number("Pids"));
        return fields;
    }

    /// Returns the names of a task template's networks.
    ///
    /// @param names the network names by ID
    private static List<String> networks(TaskSpecView task, Map<String, String> names) {
        List<String> networkNames = new ArrayList<>();
        for (TaskSpecView.Attachment network : task.networks()) {
            networkNames.add(names.getOrDefault(network.target(), network.target()));
        }
        return networkNames;
    }

    private static String endpointMode(ServiceView service) {
        return service.spec().endpointSpecMode();
    }

    /// Returns the template fields of the container's health check; null if there is none.
    private static @Nullable Object healthcheckFields(ContainerSpecView container) {
        JsonObject health = container.healthcheck();
        if (health.map().isEmpty()) {
            return null;
        }
        Map<String, @Nullable Object> fields = new HashMap<>(health.map());
        for (String name : List.of("Interval", "StartPeriod", "Timeout")) {
            fields.put(name, Durations.format(health.number(name)));
        }
        fields.put("Retries", health.number("Retries"));
        return fields;
    }
}
