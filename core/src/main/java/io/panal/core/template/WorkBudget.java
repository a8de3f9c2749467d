package io.panal.core.template;

/// Limits the characters that a group of untrusted templates may read and write together.
public final class WorkBudget {
    private long remaining;

    /// Creates a budget that fails a template's execution after `characters` units of work.
    public WorkBudget(long characters) {
        remaining = characters;
    }

    void spend(long work) {
        remaining -= work;
        if (remaining < 0) {
            throw TemplateFailure.executionError("the template needs too much work");
        }
    }
}
