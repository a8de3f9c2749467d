package io.panal.web.play;

import io.panal.web.play.SessionTemplate.Member;
import io.panal.web.play.SessionView.MachineView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Lets a lesson that names `manager1` or `worker2` run on machines with other names, such as `node1` to `node5`.
public final class LessonNames {
    /// Matches a name that consists of a role and a number. The page replaces the same names in a lesson's texts.
    private static final Pattern NAME_BY_ROLE = Pattern.compile("\\b(manager|worker)[1-9]\\d?\\b");

    private LessonNames() {}

    /// Chooses a machine of the session for each of the lesson's that the session lacks: the next one with that role.
    /// If the lesson makes the swarm itself, the next one outside a swarm will do.
    ///
    /// @param chosen the earlier choices, which stay although a step promotes or demotes the machine
    /// @param members the machines of the lesson's template
    /// @return the names of the session's machines, by the lesson's names
    public static Map<String, String> choose(
            Map<String, String> chosen, List<Member> members, List<MachineView> machines) {
        List<String> present = machines.stream().map(MachineView::name).toList();
        List<String> wanted = members.stream().map(Member::name).toList();
        Map<String, String> choices = new TreeMap<>(chosen);
        choices.values().retainAll(present);
        for (Member member : members) {
            String name = member.name();
            if (present.contains(name)
                    || choices.containsKey(name)
                    || !NAME_BY_ROLE.matcher(name).matches()) {
                continue;
            }
            machines.stream()
                    .filter(machine -> !wanted.contains(machine.name()) && !choices.containsValue(machine.name()))
                    .filter(machine ->
                            machine.role().isEmpty() ? member.role().isEmpty() : name.startsWith(machine.role()))
                    .findFirst()
                    .ifPresent(machine -> choices.put(name, machine.name()));
        }
        return choices;
    }

    /// Returns a script or a machine's name with the session's names in place of the lesson's.
    public static String replace(String text, Map<String, String> choices) {
        return NAME_BY_ROLE.matcher(text).replaceAll(name -> choices.getOrDefault(name.group(), name.group()));
    }
}
