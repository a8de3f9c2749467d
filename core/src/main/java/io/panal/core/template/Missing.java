package io.panal.core.template;

/// A map's value for a missing key. It is printed as `<no value>`, but differs from an existing null.
public enum Missing {
    VALUE
}
