package io.panal.client.stack;

import io.panal.client.engine.RequestPath;
import io.panal.compose.stack.StackPlan;
import io.panal.core.access.Operation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Requests for the objects of one stack.
public final class StackPaths {
    private StackPaths() {}

    /// What carries a stack's label at a path, with further filters of the user.
    public static RequestPath listInStack(Operation list, String stack, Map<String, List<String>> filters) {
        Map<String, List<String>> all = new TreeMap<>(filters);
        all.put("label", List.of(StackPlan.LABEL + "=" + stack));
        return RequestPath.of(list).filters(all);
    }
}
