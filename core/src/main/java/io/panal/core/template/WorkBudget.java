package io.panal.core.template;

/// What several templates may read and write together, in characters.
public final class WorkBudget {
    private long left;

    public WorkBudget(long characters) {
        left = characters;
    }

    void spend(long work) {
        left -= work;
        if (left < 0) {
            throw TemplateFailure.executionError("the template needs too much work");
        }
    }
}
