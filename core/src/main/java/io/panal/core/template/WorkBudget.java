package io.panal.core.template;

/// What several templates may read and write together, in characters.
public final class WorkBudget {
    private long remaining;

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
