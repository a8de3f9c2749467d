package io.panal.api.template;

/// Limits the total work of executing several untrusted Go templates, measured in characters read and written.
public final class WorkBudget {
    /// The number of characters that templates may still read or write.
    private long remaining;

    /// Creates a budget that fails a template's execution after `characters` units of work.
    public WorkBudget(long characters) {
        remaining = characters;
    }

    /// Counts `work` processed characters against the limit for untrusted templates. Fails the template's
    /// execution if the limit is exceeded.
    void spend(long work) {
        remaining -= work;
        if (remaining < 0) {
            throw TemplateFailure.executionError("the template needs too much work");
        }
    }
}
