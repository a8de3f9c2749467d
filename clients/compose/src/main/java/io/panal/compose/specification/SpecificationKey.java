package io.panal.compose.specification;

import java.util.Optional;

/// The definition of one key in the Compose specification.
///
/// @param defaultValue the default value, in which `{a}` stands for the value of the key `a` in the same section
public record SpecificationKey(String name, KeyShape shape, boolean isRequired, Optional<String> defaultValue) {
    /// Defines an optional compose key without a default.
    static SpecificationKey key(String name, KeyShape shape) {
        return new SpecificationKey(name, shape, false, Optional.empty());
    }

    /// Defines a compose key whose absence is an error.
    static SpecificationKey requiredKey(String name, KeyShape shape) {
        return new SpecificationKey(name, shape, true, Optional.empty());
    }

    /// Defines an optional compose key with a default.
    static SpecificationKey key(String name, KeyShape shape, String defaultValue) {
        return new SpecificationKey(name, shape, false, Optional.of(defaultValue));
    }
}
