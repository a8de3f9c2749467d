package io.panal.client.stack;

import io.panal.api.request.Operation;
import io.panal.client.engine.RequestPath;
import io.panal.compose.stack.StackPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Builds the Engine API request paths that list the objects of one stack.
public final class StackPaths {
    private StackPaths() {}

    /// Returns the path of a list request that is restricted to the objects with a stack's label.
    ///
    /// @param filters the user's additional filters
    public static RequestPath listInStack(Operation list, String stack, Map<String, List<String>> filters) {
        Map<String, List<String>> all = new TreeMap<>(filters);
        List<String> labels = new ArrayList<>(filters.getOrDefault("label", List.of()));
        labels.add(StackPlan.LABEL + "=" + stack);
        all.put("label", labels);
        return RequestPath.of(list).filters(all);
    }
}
