package io.panal.api.codec;

import java.lang.module.ModuleDescriptor.Version;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Supports swarms with mixed Panal versions during an upgrade. Compares versions, and finds the oldest version
/// that can read a given object.
public final class Release {
    /// The version of this build of Panal.
    public static final String CURRENT = "0.5.0";

    /// The oldest version whose nodes work together with this build. The package's `preinst` names it too.
    public static final String OLDEST_SUPPORTED = "0.4.0";

    /// Caches whether values of a class can contain anything annotated with [Since]. Most classes cannot, and need
    /// no traversal.
    private static final ClassValue<Boolean> MAY_BE_NEWER = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return hasSinceAnnotation(type, new LinkedHashSet<>());
        }
    };

    /// Caches each record class's components, because the JDK recreates the components and accessors on every
    /// call.
    private static final ClassValue<List<RecordComponent>> COMPONENTS = new ClassValue<>() {
        @Override
        protected List<RecordComponent> computeValue(Class<?> type) {
            return List.of(type.getRecordComponents());
        }
    };

    private Release() {}

    /// Returns the oldest release that can read all of a value, according to the [Since] annotations.
    ///
    /// @return empty if every release can read the value
    public static Optional<String> neededBy(Object value) {
        Set<String> marks = new LinkedHashSet<>();
        collectSinceVersions(value, marks);
        return marks.stream().max(Comparator.comparing(Version::parse));
    }

    /// Returns whether `release` precedes `other`. A malformed `release`, which a faulty node may report, counts
    /// as older.
    ///
    /// @param release a version such as `0.3.0`; empty for the first release
    /// @param other the version to compare with; if empty, the result is false
    public static boolean isOlder(String release, String other) {
        if (other.isEmpty()) {
            return false;
        }
        Version needed = Version.parse(other);
        try {
            return Version.parse(release).compareTo(needed) < 0;
        } catch (IllegalArgumentException noVersion) {
            return true;
        }
    }

    /// Returns whether a node's version is known, and too old to work together with this build.
    public static boolean isUnsupported(String release) {
        return !release.isEmpty() && isOlder(release, OLDEST_SUPPORTED);
    }

    /// Stops a node that is too old to read the data of a newer node.
    ///
    /// @param needed the oldest release that can read the data; empty if every release can
    /// @throws IllegalStateException if this program is older
    public static void requireAtLeast(String needed) {
        if (isOlder(CURRENT, needed)) {
            throw new IllegalStateException(
                    "the swarm uses features of Panal %s, but this is %s: install %s or later on this node"
                            .formatted(needed, CURRENT, needed));
        }
    }

    /// Adds the Panal versions that a value requires to `versions`, from the [Since] annotations of all nested
    /// records and non-default fields.
    private static void collectSinceVersions(Object value, Set<String> versions) {
        if (value instanceof Optional<?> optional) {
            optional.ifPresent(element -> collectSinceVersions(element, versions));
        } else if (value instanceof Collection<?> elements) {
            elements.forEach(element -> collectSinceVersions(element, versions));
        } else if (value instanceof Map<?, ?> map) {
            collectSinceVersions(map.values(), versions);
        } else if (value instanceof Record record && MAY_BE_NEWER.get(record.getClass())) {
            Optional.ofNullable(record.getClass().getAnnotation(Since.class))
                    .map(Since::value)
                    .ifPresent(versions::add);
            for (RecordComponent component : COMPONENTS.get(record.getClass())) {
                nonDefaultValue(component, record).ifPresent(held -> {
                    Optional.ofNullable(component.getAnnotation(Since.class))
                            .map(Since::value)
                            .ifPresent(versions::add);
                    collectSinceVersions(held, versions);
                });
            }
        }
    }

    /// Returns a record component's value; empty if the value is the default that an older release assumes.
    private static Optional<Object> nonDefaultValue(RecordComponent component, Record record) {
        try {
            component.getAccessor().trySetAccessible();
            return Optional.ofNullable(component.getAccessor().invoke(record)).filter(value -> !isEmpty(value));
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException("a record does not tell its " + component, impossible);
        }
    }

    /// Returns whether a field has its default value: empty, false or zero.
    private static boolean isEmpty(Object value) {
        return switch (value) {
            case Optional<?> some -> some.isEmpty();
            case Collection<?> all -> all.isEmpty();
            case Map<?, ?> all -> all.isEmpty();
            case String text -> text.isEmpty();
            case Boolean flag -> !flag;
            case Number number -> number.doubleValue() == 0;
            default -> false;
        };
    }

    /// Returns whether a type, or any type reachable through components and subtypes, carries [Since].
    private static boolean hasSinceAnnotation(Type type, Set<Type> seen) {
        return switch (type) {
            case ParameterizedType generic ->
                hasSinceAnnotation(generic.getRawType(), seen)
                        || Arrays.stream(generic.getActualTypeArguments())
                                .anyMatch(argument -> hasSinceAnnotation(argument, seen));
            case Class<?> known
            when seen.add(known) ->
                known.isAnnotationPresent(Since.class)
                        || Stream.ofNullable(known.getPermittedSubclasses())
                                .flatMap(Arrays::stream)
                                .anyMatch(one -> hasSinceAnnotation(one, seen))
                        || Stream.ofNullable(known.getRecordComponents())
                                .flatMap(Arrays::stream)
                                .anyMatch(part -> part.isAnnotationPresent(Since.class)
                                        || hasSinceAnnotation(part.getGenericType(), seen));
            default -> false;
        };
    }
}
