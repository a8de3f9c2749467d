package io.panal.tidy;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.panal.api.codec.Codec;
import io.panal.api.host.BuildParameters;
import io.panal.api.host.ConnectContainer;
import io.panal.api.host.CreateContainer;
import io.panal.api.host.CreateExecution;
import io.panal.api.host.CreateNetwork;
import io.panal.api.host.CreateVolume;
import io.panal.api.host.DisconnectContainer;
import io.panal.api.host.FileParameters;
import io.panal.api.host.Ignored;
import io.panal.api.host.ImageParameters;
import io.panal.api.host.Parameter;
import io.panal.api.host.Refused;
import io.panal.api.host.StartExecution;
import io.panal.api.host.SystemParameters;
import io.panal.api.host.UpdateContainer;
import io.panal.api.model.Id;
import io.panal.api.model.OptionKeys;
import io.panal.api.model.ServiceSpec;
import io.panal.api.request.Parameters;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Generates `docs/reference/api.md`, which states how Panal treats each field of each Engine API request, from
/// the request records.
final class Compatibility {
    private static final String HEAD = """
            # Supported fields of requests

            A test generates this page from the records for requests (`api/host`). To change it, change those.

            - **honoured**: Panal does what the field says, or refuses the request and says why. For each such field of a container's creation and
              update, `HonouredFieldsTest` sees the effect in the container or on its host, as far as the kernel of the test has the feature.
            - **stored**: `inspect` returns the field, for clients that read it; Panal does not act on it.
            - **ignored**: the field has no effect, as in Docker, or none is needed. If a user may expect one, the client prints a warning.
            - **refused**: the request fails with status 400 and a message that names the field, unless the field is null, empty, zero or false.

            Fields that are not on this page are ignored, as in Docker, with a warning where the response has `Warnings`.
            The case of letters in a field's name does not matter. Clients of API 1.24 to 1.52 get the behaviour of their version (`OlderVersions`).
            """;

    private static final String OPTIONS = """

            ## Keys in maps of options

            The table has the keys that Docker 28.5 honours in a network's `Options` and `IPAM.Options`, and in the `DriverOpts` of endpoints and
            attachments (`OptionKeys`). Other keys are stored and ignored, as in Docker, with a warning where the response has one.
            The options of volumes and logs are honoured or refused, unknown ones too, as in Docker. The exceptions are `mode` and `max-buffer-size`
            of logs, which are accepted: a log never delays a container.

            | options of | key | |
            |---|---|---|
            """;

    private static final Pattern STORED = Pattern.compile(
            "/containers/create (AttachStd.*|.*\\.(Consistency|IPAddress))|/services/create .*\\.Consistency");

    private record Request(String call, Class<?> body) {}

    private static final List<Request> QUERIES = List.of(
            new Request("GET /images/json", ImageParameters.Listing.class),
            new Request("GET /images/X/json", ImageParameters.Inspection.class),
            new Request("GET /images/X/history", ImageParameters.History.class),
            new Request("GET /images/get, POST /images/load", ImageParameters.Archive.class),
            new Request("POST /images/X/push", ImageParameters.Push.class),
            new Request("DELETE /images/X", ImageParameters.Removal.class),
            new Request("POST /build", BuildParameters.Order.class),
            new Request("POST /build/prune", BuildParameters.Prune.class),
            new Request("PUT /containers/X/archive", FileParameters.Arrival.class),
            new Request("GET /system/df", SystemParameters.Usage.class));

    private static final List<Request> REQUESTS = List.of(
            new Request("POST /containers/create", CreateContainer.class),
            new Request("POST /containers/X/update", UpdateContainer.class),
            new Request("POST /containers/X/exec", CreateExecution.class),
            new Request("POST /exec/X/start", StartExecution.class),
            new Request("POST /volumes/create", CreateVolume.class),
            new Request("POST /networks/create", CreateNetwork.class),
            new Request("POST /networks/X/connect", ConnectContainer.class),
            new Request("POST /networks/X/disconnect", DisconnectContainer.class),
            new Request("POST /services/create", ServiceSpec.class));

    private final List<String> lines = new ArrayList<>();
    private String call = "";

    private Compatibility() {}

    static List<String> page() {
        var page = new Compatibility();
        HEAD.lines().forEach(page.lines::add);
        for (Request request : REQUESTS) {
            page.lines.addAll(List.of("", "## `" + request.call() + "`", "", "| field | |", "|---|---|"));
            page.call = request.call().substring("POST ".length());
            page.addFields(request.body(), "");
        }
        page.addOptionKeys();
        page.lines.addAll(List.of("", "## Parameters of images, builds, archives and `docker system df`", ""));
        page.lines.add(
                "All are honoured or refused with a message; `cachefrom` only decides whether the host's cache is used, and prints a warning. "
                        + "Parameters with a version are ignored from clients of other versions, as in Docker.");
        for (Request query : QUERIES) {
            page.lines.addAll(List.of("", "### `" + query.call() + "`", "", "| parameter | versions |", "|---|---|"));
            page.addParameters(query.body());
        }
        return page.lines;
    }

    private void addOptionKeys() {
        OPTIONS.lines().forEach(lines::add);
        for (OptionKeys map : OptionKeys.values()) {
            for (OptionKeys.Key key : map.keys()) {
                String treatment = switch (key) {
                    case OptionKeys.Key.Honoured _ -> "honoured";
                    case OptionKeys.Key.Refused(String _, String instead, List<String> defaults) ->
                        "refused%s: %s"
                                .formatted(defaults.isEmpty() ? "" : " but for `" + defaults.getFirst() + "`", instead);
                };
                lines.add("| %s | `%s` | %s |".formatted(map.owner(), key.name(), treatment));
            }
        }
    }

    private void addParameters(Class<?> record) {
        for (RecordComponent component : record.getRecordComponents()) {
            Parameter annotation = component.getAnnotation(Parameter.class);
            if (component.getAccessor().isAnnotationPresent(JsonUnwrapped.class)) {
                addParameters(component.getType());
            } else if (annotation != null && annotation.since() > 0) {
                addRow(Parameters.nameOf(component), "since 1." + annotation.since());
            } else if (annotation != null && annotation.until() < Integer.MAX_VALUE) {
                addRow(Parameters.nameOf(component), "until 1." + annotation.until());
            } else {
                addRow(Parameters.nameOf(component), "all");
            }
        }
    }

    private void addFields(Class<?> record, String path) {
        for (RecordComponent component : record.getRecordComponents()) {
            if (component.getAccessor().isAnnotationPresent(JsonUnwrapped.class)) {
                addFields(component.getType(), path);
            } else if (Stream.of(record.getAnnotationsByType(Refused.class))
                    .noneMatch(refused -> refused.field().equals(Codec.nameOf(component)))) {
                addField(component.getGenericType(), path + Codec.nameOf(component));
            }
        }
        for (Ignored ignored : record.getAnnotationsByType(Ignored.class)) {
            for (String field : ignored.fields()) {
                String warningNote = ignored.option().isEmpty() ? "" : "; the client prints a warning";
                addRow(path + field, "ignored: " + ignored.because() + warningNote);
            }
        }
        for (Refused refused : record.getAnnotationsByType(Refused.class)) {
            String defaults =
                    Stream.of(refused.acceptedValues()).map("`%s`"::formatted).collect(Collectors.joining(", "));
            String but = defaults.isEmpty() ? "" : " but for " + defaults;
            addRow(path + refused.field(), "refused%s: %s".formatted(but, refused.instead()));
        }
    }

    /// Adds the table rows for a field, descending into records, sealed types, and the element types of lists and
    /// maps.
    private void addField(Type type, String path) {
        if (type instanceof ParameterizedType generic && generic.getRawType() != Id.class) {
            Type[] inner = generic.getActualTypeArguments();
            addField(inner[inner.length - 1], path);
        } else if (type instanceof Class<?> plain && plain.isRecord()) {
            addFields(plain, path + ".");
        } else if (type instanceof Class<?> plain && plain.isSealed()) {
            for (Class<?> kind : plain.getPermittedSubclasses()) {
                addRow(path + "." + kind.getSimpleName(), "honoured");
                addFields(kind, path + "." + kind.getSimpleName() + ".");
            }
        } else {
            addRow(path, treatmentOf(path));
        }
    }

    private String treatmentOf(String path) {
        if (path.endsWith("DeviceRequests.Options")) {
            return "ignored for GPUs, and refused at the start for other devices, as in Docker";
        }
        return STORED.matcher(call + " " + path).matches() ? "stored" : "honoured";
    }

    private void addRow(String field, String fate) {
        lines.add("| `%s` | %s |".formatted(field, fate));
    }
}
