package io.panal.api.codec;

import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The estimated heap size of a tree of records, collections and strings.
///
/// The estimate follows each record's components by reflection, so a new field counts without a change here.
///
/// @param bytes the heap size with compressed references; a shared part counts at each use
/// @param values the number of records, list elements and map entries, which determines the CPU time of a
///     traversal
public record HeapSize(long bytes, long values) {
    /// The estimated heap overhead of an object, without the referenced values.
    private static final int OBJECT_BYTES = 16;
    /// The size of a compressed object reference.
    private static final int REFERENCE_BYTES = 4;
    /// The estimated heap size of a string without the characters.
    private static final int STRING_OVERHEAD_BYTES = 40;
    /// The estimated fixed heap overhead of a non-empty map.
    private static final int MAP_BYTES = 192;
    /// The estimated heap overhead of a map entry, without key and value.
    private static final int MAP_ENTRY_BYTES = 40;
    /// The highest character that the JVM's compact strings store in one byte.
    private static final int LATIN_1_MAX = 0xff;
    /// Bounds the cost of estimating a string's heap size. A longer string is not scanned for two-byte characters,
    /// and is assumed to be a file in Base64.
    private static final int SCANNED_CHARACTERS_MAX = 64 << 10;

    /// Caches the accessors of each record class's non-primitive components.
    private static final ClassValue<List<Method>> ACCESSORS = new ClassValue<>() {
        @Override
        protected List<Method> computeValue(Class<?> type) {
            return Stream.of(type.getRecordComponents())
                    .filter(component -> !component.getType().isPrimitive())
                    .map(RecordComponent::getAccessor)
                    .filter(Method::trySetAccessible)
                    .toList();
        }
    };

    /// Estimates the combined heap size of object trees, in linear time.
    public static HeapSize of(Object... trees) {
        var accumulator = new SizeAccumulator();
        for (Object tree : trees) {
            accumulator.add(tree);
        }
        return new HeapSize(accumulator.bytes, accumulator.values);
    }

    /// Adds up the estimated bytes and the number of values while traversing an object tree.
    private static final class SizeAccumulator {
        /// The estimated heap size of the objects visited so far.
        private long bytes;
        /// The number of records, list elements and map entries visited so far.
        private long values;

        /// Adds the estimated heap size of a value and all nested values to the totals.
        @SuppressWarnings("IfChainToSwitch") // a switch over types is slower without the C2 compiler
        void add(@Nullable Object value) {
            bytes += REFERENCE_BYTES;
            if (value instanceof String text) {
                bytes += text.isEmpty() ? 0 : STRING_OVERHEAD_BYTES + (long) text.length() * bytesPerCharacter(text);
            } else if (value instanceof Optional<?> optional) {
                bytes += optional.isPresent() ? OBJECT_BYTES : 0;
                optional.ifPresent(this::add);
            } else if (value instanceof Record record) {
                addRecord(record);
            } else if (value instanceof Collection<?> elements) {
                bytes += elements.isEmpty() ? 0 : 2 * OBJECT_BYTES;
                values += elements.size();
                elements.forEach(this::add);
            } else if (value instanceof Map<?, ?> map) {
                bytes += map.isEmpty() ? 0 : MAP_BYTES + (long) MAP_ENTRY_BYTES * map.size();
                values += map.size();
                map.forEach((key, element) -> {
                    add(key);
                    add(element);
                });
            } else {
                bytes += OBJECT_BYTES;
            }
        }

        /// Adds the estimated heap size of a record, visiting the components by reflection.
        private void addRecord(Record record) {
            bytes += OBJECT_BYTES;
            values++;
            for (Method accessor : ACCESSORS.get(record.getClass())) {
                try {
                    add(accessor.invoke(record));
                } catch (ReflectiveOperationException impossible) {
                    throw new IllegalStateException("cannot read " + accessor, impossible);
                }
            }
        }

        /// Returns 1 if the JVM stores the string as Latin-1, otherwise 2. Very long strings are assumed to be
        /// Latin-1.
        private static int bytesPerCharacter(String text) {
            int scanned = text.length() > SCANNED_CHARACTERS_MAX ? 0 : text.length();
            for (int i = 0; i < scanned; i++) {
                if (text.charAt(i) > LATIN_1_MAX) {
                    return 2;
                }
            }
            return 1;
        }
    }
}
