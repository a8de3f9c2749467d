package io.panal.api.codec;

import java.lang.reflect.Constructor;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.ValueInstantiators;
import tools.jackson.databind.deser.std.StdValueInstantiator;

/// Makes Jackson instantiate records by calling the constructor directly.
///
/// Jackson 3 adapts a method handle anew for each record, which takes a third of the time to read a task.
final class RecordConstructors extends ValueInstantiators.Base {
    @Override
    public ValueInstantiator modifyValueInstantiator(
            DeserializationConfig configuration, BeanDescription.Supplier type, ValueInstantiator defaultInstantiator) {
        return defaultInstantiator instanceof StdValueInstantiator known
                        && known.canCreateFromObjectWith()
                        && known.getWithArgsCreator().getAnnotated() instanceof Constructor<?> constructor
                        && constructor.trySetAccessible()
                ? new ReflectiveInstantiator(known, constructor)
                : defaultInstantiator;
    }

    /// Instantiates a record by reflection, and falls back to Jackson's instantiator to report a failure.
    private static final class ReflectiveInstantiator extends StdValueInstantiator {
        /// The record's constructor, called directly because Jackson's method handles are slower.
        private final Constructor<?> constructor;

        ReflectiveInstantiator(StdValueInstantiator defaultInstantiator, Constructor<?> constructor) {
            super(defaultInstantiator);
            this.constructor = constructor;
        }

        @Override
        public Object createFromObjectWith(DeserializationContext context, Object[] arguments) {
            try {
                return constructor.newInstance(arguments);
            } catch (ReflectiveOperationException | IllegalArgumentException _) {
                // Jackson fails in the same way, and reports it with the place in the input.
                return super.createFromObjectWith(context, arguments);
            }
        }
    }
}
