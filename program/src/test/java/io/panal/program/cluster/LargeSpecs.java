package io.panal.program.cluster;

import io.panal.api.codec.Codec;
import io.panal.api.model.Deployment;
import io.panal.api.model.Label;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Settings;
import io.panal.api.setting.Access;
import io.panal.api.setting.LabelPlace;
import io.panal.api.setting.Setting;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Generates service specs that are each large in a single dimension: a spec for each label that deployers may
/// write, and for each list and map field. Labels and fields are discovered from the code, so additions are
/// covered automatically.
final class LargeSpecs {
    static final String CONTAINER = "/TaskTemplate/ContainerSpec";

    /// A named dimension in which a service spec can be enlarged, such as a list field or a label.
    record Shape(String name, Inflation inflation) {}

    interface Inflation {
        /// Enlarges the spec in place, in a single dimension.
        ///
        /// @param size the number of elements, at least 1
        void apply(ObjectNode spec, int size);
    }

    /// The element templates, by field name, for lists whose elements must follow a syntax. `#` stands for the
    /// element's number, and `@` for the stack's name.
    private static final Map<String, String> ELEMENT_TEMPLATES = Map.of(
            "Env", "'A#={{.Task.Slot}}'",
            "Hosts", "'192.0.2.1 h#'",
            "Constraints", "'node.labels.a#!=b'",
            "CapabilityAdd", "'CAP_KILL'",
            "Nameservers", "'192.0.2.1'",
            "Mounts", "{'Type':'tmpfs','Target':'/t#'}",
            "Preferences", "{'Spread':{'SpreadDescriptor':'node.labels.a#'}}",
            "Ulimits", "{'Name':'core'}",
            "Secrets", "{'SecretID':'SECRET_ID','SecretName':'@_secret','File':{'Name':'s#','UID':'0','GID':'0'}}",
            "Configs", "{'ConfigID':'CONFIG_ID','ConfigName':'@_config','File':{'Name':'/c#','UID':'0','GID':'0'}}");

    private LargeSpecs() {}

    static List<Setting<?>> labelsOfDeployers() {
        return Settings.ALL.stream()
                .filter(label -> label.access().right() == Access.Right.DEPLOY)
                // Only a manager writes this label.
                .filter(label -> !label.equals(Label.ONE_OFF))
                .toList();
    }

    static List<Shape> all() {
        List<Shape> shapes = new ArrayList<>();
        addFields(ServiceSpec.class, "", shapes);
        shapes.add(new Shape("Aliases", (spec, size) -> {
            ArrayNode aliases = spec.withArray("/TaskTemplate/Networks")
                    .addObject()
                    .put("Target", stackOf(spec) + "_net1")
                    .putArray("Aliases");
            IntStream.range(0, size).forEach(number -> aliases.add("a" + number));
        }));
        for (Setting<?> label : labelsOfDeployers()) {
            if (label.places().contains(LabelPlace.SERVICE)) {
                shapes.add(new Shape(
                        label.key(), (spec, size) -> addLabel(label, size, spec.withObject("/Labels"), spec)));
            } else if (label.places().contains(LabelPlace.VOLUME)) {
                shapes.add(new Shape(
                        label.key(),
                        (spec, size) -> addLabel(
                                label, size, mount(spec, spec.path("Name").asString()), spec)));
            }
        }
        return shapes;
    }

    private static void addFields(Type type, String path, List<Shape> shapes) {
        if (type instanceof Class<?> record && record.isRecord()) {
            for (RecordComponent field : record.getRecordComponents()) {
                addFields(field.getGenericType(), path + "/" + Codec.nameOf(field), shapes);
            }
        } else if (type instanceof ParameterizedType generic) {
            Type element = generic.getActualTypeArguments()[0];
            String text = ELEMENT_TEMPLATES.getOrDefault(
                    path.replaceAll(".*/", ""), element.equals(String.class) ? "'a#'" : "{}");
            if (generic.getRawType().equals(Optional.class)) {
                addFields(element, path, shapes);
            } else if (generic.getRawType().equals(Map.class)) {
                shapes.add(new Shape(
                        path,
                        (spec, size) -> IntStream.range(0, size)
                                .forEach(number -> spec.withObject(path).put("k" + number, "v"))));
            } else if (generic.getRawType().equals(List.class)) {
                shapes.add(new Shape(
                        path,
                        (spec, size) -> IntStream.range(0, size)
                                .forEach(number -> spec.withArray(path)
                                        .add(json(text.replace("#", "" + number).replace("@", stackOf(spec)))))));
            }
        }
    }

    /// Adds a mount of a stack volume to the spec, and returns the mount's labels.
    static ObjectNode mount(ObjectNode spec, String volume) {
        return spec.withArray(CONTAINER + "/Mounts")
                .addObject()
                .put("Type", "volume")
                .put("Source", volume)
                .put("Target", "/" + volume)
                .withObject("/VolumeOptions/Labels")
                .put(Deployment.STACK, stackOf(spec));
    }

    /// Adds a label with `size` elements, and the label's prerequisites. The size is ignored unless the value is a
    /// list, free text or JSON.
    static void addLabel(Setting<?> label, int size, ObjectNode labels, ObjectNode spec) {
        label.prerequisite().ifPresent(needed -> addLabel(needed, 1, labels, spec));
        String host = spec.path("Name").asString().replace('_', '-') + ".test";
        String example = label.type().example().replace("shop_", stackOf(spec) + "_");
        List<String> elements = IntStream.range(0, size)
                .mapToObj(number -> example.replace("example.com", number + "." + host))
                .toList();
        if (label.key().endsWith("NAME")) {
            IntStream.range(0, size).forEach(number -> labels.put(label.keyFor("x-" + number), example));
        } else if (example.startsWith("{")) {
            labels.put(
                    label.key(),
                    inflateJson((ObjectNode) json(example), size, stackOf(spec)).toString());
        } else {
            boolean isList = Settings.of(
                            Map.of(label.key(), example + "," + elements.getFirst()),
                            label.places().getFirst())
                    .find(label)
                    .isPresent();
            labels.put(label.key(), isList ? String.join(",", elements) : elements.getFirst());
        }
        satisfyCrossLabelRules(label, labels, spec);
    }

    /// Adjusts the labels and the spec to satisfy validation rules that involve several labels, which the label
    /// table does not describe.
    private static void satisfyCrossLabelRules(Setting<?> label, ObjectNode labels, ObjectNode spec) {
        if (label.equals(Label.SCALE_MAX)) {
            labels.put(Label.SCALE_CPU.key(), "1");
        } else if (List.of(Label.SCALE_REQUESTS, Label.SCALE_IDLE, Label.UPDATE_MAX_5XX, Label.HTTPS_CERTIFICATE)
                .contains(label)) {
            addLabel(Label.HTTPS, 1, labels, spec);
            if (label.equals(Label.SCALE_IDLE)) {
                labels.put(Label.SCALE_MIN.key(), "0");
            } else if (label.equals(Label.SCALE_REQUESTS)) {
                labels.remove(Label.SCALE_CPU.key());
            }
        } else if (label.equals(Label.SCHEDULE)) {
            spec.putObject("Mode").putObject("ReplicatedJob");
        }
    }

    private static ObjectNode inflateJson(ObjectNode example, int size, String stack) {
        var first = example.properties().iterator().next();
        for (int number = 1; number < size; number++) {
            if (first.getValue() instanceof ArrayNode list) {
                list.add(list.get(0));
            } else if (first.getKey().startsWith(stack)) {
                example.set(first.getKey() + number, first.getValue());
            }
        }
        return example;
    }

    private static String stackOf(ObjectNode spec) {
        return spec.path("Labels").path(Deployment.STACK).asString();
    }

    /// Parses JSON in which single quotes replace double quotes.
    static JsonNode json(String text) {
        return Codec.JSON.parse(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }
}
