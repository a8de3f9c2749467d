package io.panal.program;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import io.panal.api.codec.Codec;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Lists the path and type of every field of the records that a daemon stores or sends to other nodes.
///
/// A line describes only the serialized bytes, so a class can be renamed or moved unless the class name is
/// serialized. `setup/record-release.sh` runs this file alone, with the release's libraries.
final class StoredForms {
    /// The top-level serialized types: each line has a stable name and the serialized class. Add a line for each
    /// new file or message.
    private static final String ROOTS = """
            log core.store.Batch
            snapshot core.store.Snapshot$Contents
            dependencies api.model.ServiceExtensions$Dependencies
            hooks api.model.ServiceExtensions$Hooks
            schedule api.model.ServiceExtensions$Schedule
            wishes api.model.ServiceHostOptions
            membership node.swarm.MembershipFile$Details
            intent node.swarm.SwarmFiles$StoredIntent
            container containers.lifecycle.ContainerRecords$StoredPlan
            life containers.lifecycle.LifeRecord
            health containers.plan.Health
            volume containers.specification.Volumes$VolumeMetadata
            claim volumes.keeper.VolumeCopies$Claim
            expiry volumes.keeper.VolumeCopies$Expiry
            network network.local.LocalNetwork
            attachment network.plan.TaskPlan
            arrival api.model.Node$JoinInfo
            proxy proxy.haproxy.HaproxyFiles$StoredLayout
            address proxy.keepalived.KeepalivedFiles$StoredOrder
            upward core.agent.Upward
            downward core.agent.Downward
            command core.manager.control.Command
            answer core.manager.control.Response
            """;

    private final SortedSet<String> lines = new TreeSet<>();
    private final Set<Class<?>> enclosingTypes = new HashSet<>();
    private final Map<Type, Type> typeBindings = new HashMap<>();

    private StoredForms() {}

    public static void main(String[] words) throws ClassNotFoundException {
        all().forEach(System.out::println);
    }

    static SortedSet<String> all() throws ClassNotFoundException {
        var forms = new StoredForms();
        for (String root : ROOTS.lines().toList()) {
            String[] words = root.split(" ");
            forms.add(words[0], Class.forName("io.panal." + words[1]));
        }
        return forms.lines;
    }

    private void add(String path, Type declared) {
        Type type = typeBindings.getOrDefault(declared, declared);
        Class<?> raw = (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
        Type[] arguments = type instanceof ParameterizedType generic ? generic.getActualTypeArguments() : new Type[0];
        if (raw == Optional.class) {
            // Stored data may lack it, so it cannot become required.
            lines.add(path + " may be missing");
            add(path, arguments[0]);
        } else if (Collection.class.isAssignableFrom(raw)) {
            add(path + "[]", arguments[0]);
        } else if (Map.class.isAssignableFrom(raw)) {
            add(path + "{key}", arguments[0]);
            add(path + "{}", arguments[1]);
        } else if (raw.isEnum()) {
            Arrays.stream(raw.getEnumConstants()).forEach(value -> lines.add(path + " = " + Codec.JSON.tree(value)));
        } else if ((raw.isRecord() || (raw.isSealed() && raw.isInterface())) && enclosingTypes.add(raw)) {
            for (int i = 0; i < arguments.length; i++) {
                typeBindings.put(raw.getTypeParameters()[i], typeBindings.getOrDefault(arguments[i], arguments[i]));
            }
            addParts(path, raw);
            enclosingTypes.remove(raw);
        } else {
            lines.add(path + " " + (enclosingTypes.contains(raw) ? "as above" : raw.getSimpleName()));
        }
    }

    private void addParts(String path, Class<?> type) {
        if (type.isSealed()) {
            for (Class<?> kind : type.getPermittedSubclasses()) {
                String named = kind.isSealed() ? path : "%s<%s>".formatted(path, nameOf(kind, type));
                lines.add(named);
                add(named, kind);
            }
            return;
        }
        for (RecordComponent part : type.getRecordComponents()) {
            boolean isInline =
                    Stream.of(JsonValue.class, JsonUnwrapped.class).anyMatch(part.getAccessor()::isAnnotationPresent);
            add(isInline ? path : path + "." + Codec.nameOf(part), part.getGenericType());
        }
    }

    private static String nameOf(Class<?> kind, Class<?> sealed) {
        return Stream.ofNullable(sealed.getAnnotation(JsonSubTypes.class))
                .flatMap(listed -> Arrays.stream(listed.value()))
                .filter(listed -> listed.value() == kind)
                .map(listed -> sealed.getAnnotation(JsonTypeInfo.class).property() + "=" + listed.name())
                .findFirst()
                .orElse(kind.getSimpleName());
    }
}
