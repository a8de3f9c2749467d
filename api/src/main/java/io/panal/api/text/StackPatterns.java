package io.panal.api.text;

import java.util.Collection;

/// Matches stacks against names that may end with `*`, such as `shop-pr-*`.
public final class StackPatterns {
    /// Matches the name of a stack, or the start of such names followed by `*`.
    public static final String SYNTAX = "[a-zA-Z0-9][a-zA-Z0-9_.-]{0,63}\\*?";

    private StackPatterns() {}

    /// Returns whether a name stands for several stacks.
    public static boolean isPattern(String name) {
        return name.endsWith("*");
    }

    /// Returns whether a stack has one of the names, or begins like one of the patterns.
    public static boolean matches(Collection<String> names, String stack) {
        for (String name : names) {
            if (isPattern(name) ? stack.regionMatches(0, name, 0, name.length() - 1) : name.equals(stack)) {
                return !isPattern(stack);
            }
        }
        return false;
    }
}
