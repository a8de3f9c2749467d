package io.panal.cli.command;

import io.panal.api.request.Operation;
import io.panal.api.text.Suggestions;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceView;
import io.panal.compose.stack.StackPlan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Adds "Did you mean" to errors about unknown commands, options, services, tasks and stacks.
///
/// A hint follows Docker's message and leaves that message unchanged, because scripts match it.
final class Hints {
    private static final int SUGGESTIONS_MAX = 5;
    /// Matches the messages of Docker 28.5 for a missing object. The Engine API has no error codes.
    private static final String MISSING_OBJECT =
            "(?m)(?:no such (?:task or )?service: |service (?=\\S+ not found$))(?<service>\\S+)"
                    + "|No such container: (?<task>\\S+)"
                    + "|(?:nothing found in stack: |stack (?=\\S+ (?:not found$|has no recorded release)))(?<stack>\\S+)";

    private Hints() {}

    /// Returns the known word of which a word is probably a misspelling: one edit away, or two for a long word.
    static Optional<String> findSimilar(String word, Collection<String> known) {
        return Suggestions.nearest(word, known, word.length() < 6 ? 1 : 2);
    }

    /// Formats suggestions as a paragraph that follows an error's text; an empty string if there are none.
    static String format(List<String> suggestions) {
        return suggestions.isEmpty()
                ? ""
                : suggestions.stream()
                        .limit(SUGGESTIONS_MAX)
                        .collect(Collectors.joining("\n  ", "\n\nDid you mean this?\n  ", ""));
    }

    /// Returns an error's text, followed by similar names if the error is about a missing service, task or stack.
    static String addSimilarObjects(String error, Session session) {
        List<MatchResult> missing =
                Pattern.compile(MISSING_OBJECT).matcher(error).results().toList();
        if (missing.isEmpty()) {
            return error;
        }
        Map<String, String> stacksByService = new TreeMap<>();
        try {
            for (ServiceView service : ServiceView.listOf(session.engine().list(Operation.SERVICE_LIST))) {
                stacksByService.put(service.name(), service.labels().getOrDefault(StackPlan.LABEL, ""));
            }
            String task = missing.getFirst().group("task");
            if (task != null) {
                return error + format(suggestTasks(task, TaskNames.listRunning(session), stacksByService));
            }
        } catch (IOException | CommandFailure _) {
            // The first error matters more than a failed search for hints.
            return error;
        }
        return error
                + format(missing.stream()
                        .filter(match -> match.group("task") == null)
                        .flatMap(match -> match.group("stack") == null
                                ? suggestServices(match.group("service"), stacksByService).stream()
                                : suggestStacks(match.group("stack"), stacksByService).stream())
                        .distinct()
                        .toList());
    }

    /// Returns the running tasks of the services that a name may mean, with or without a slot.
    static List<String> suggestTasks(String name, List<String> tasks, Map<String, String> stacksByService) {
        String prefix = name.split("\\.", -1)[0];
        List<String> services =
                stacksByService.containsKey(prefix) ? List.of(prefix) : suggestServices(prefix, stacksByService);
        return tasks.stream()
                .filter(task -> !task.equals(name) && services.contains(task.substring(0, task.lastIndexOf('.'))))
                .toList();
    }

    /// Returns the services that a name may mean: by their name in the compose file, by their stack, or by a typo.
    private static List<String> suggestServices(String name, Map<String, String> stacksByService) {
        if (stacksByService.containsKey(name)) {
            return List.of();
        }
        List<String> exact = new ArrayList<>();
        List<String> similar = new ArrayList<>();
        stacksByService.forEach((service, stack) -> {
            String shortName = service.startsWith(stack + "_") ? service.substring(stack.length() + 1) : service;
            if (shortName.equals(name) || stack.equals(name)) {
                exact.add(service);
            } else if (findSimilar(name, List.of(service, shortName)).isPresent()) {
                similar.add(service);
            }
        });
        return exact.isEmpty() ? similar : exact;
    }

    /// Returns the stack that a name may mean, or else the services that the user has mistaken for a stack.
    private static List<String> suggestStacks(String name, Map<String, String> stacksByService) {
        Set<String> stacks = new TreeSet<>(stacksByService.values());
        stacks.remove("");
        if (stacks.contains(name)) {
            return List.of();
        }
        List<String> services =
                stacksByService.containsKey(name) ? List.of(name) : suggestServices(name, stacksByService);
        return findSimilar(name, stacks)
                .map(List::of)
                .orElseGet(() -> services.stream()
                        .map(service -> service + " (a service: use `panal service`)")
                        .toList());
    }
}
