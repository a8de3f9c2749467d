package io.panal.compose.specification;

import java.util.Optional;

/// A key of the specification.
///
/// @param defaultValue the default value; `{a}` in it stands for the value of the key `a` in the same section
public record SpecificationKey(String name, KeyShape shape, boolean isRequired, Optional<String> defaultValue) {
    static SpecificationKey key(String name, KeyShape shape) {
        return new SpecificationKey(name, shape, false, Optional.empty());
    }

    static SpecificationKey requiredKey(String name, KeyShape shape) {
        return new SpecificationKey(name, shape, true, Optional.empty());
    }

    static SpecificationKey key(String name, KeyShape shape, String defaultValue) {
        return new SpecificationKey(name, shape, false, Optional.of(defaultValue));
    }
}
