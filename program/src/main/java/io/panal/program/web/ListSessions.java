package io.panal.program.web;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.table.Columns;
import io.panal.web.play.PlaySession;
import io.panal.web.play.Playground;
import io.panal.web.play.SessionView;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;

/// Implements `panal play ls`, which lists the playground's sessions and machines.
record ListSessions(Playground playground) implements Subcommand.Action {
    /// Returns the definition of `panal play ls` for the command line.
    static Subcommand command(Playground playground) {
        return new Subcommand.Leaf(
                PlayProgram.usage(
                        "ls",
                        "[OPTIONS]",
                        "List sessions",
                        "-q, --quiet   Only display numbers\n",
                        CommandUsage.Arity.NONE),
                new ListSessions(playground));
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        var table = new StringBuilder("SESSION\tNAME\tENDS IN\tMACHINES\n");
        for (PlaySession playSession : playground.all()) {
            int number = playSession.record().number();
            if (arguments.isOn("quiet")) {
                session.out().println(number);
                continue;
            }
            playSession.refresh();
            SessionView view = playSession.view();
            Duration left = Duration.between(Instant.now(), view.endsAt());
            table.append("%d\t%s\t%d:%02d h\t%s\n"
                    .formatted(
                            number,
                            view.name(),
                            Math.max(0, left.toHours()),
                            Math.max(0, left.toMinutesPart()),
                            String.join(
                                    ", ",
                                    view.machines().stream()
                                            .map(ListSessions::formatMachine)
                                            .toList())));
        }
        if (!arguments.isOn("quiet")) {
            session.out().print(Columns.align(table.toString()));
        }
        return 0;
    }

    /// Formats a machine's name with the role or state, such as `manager1 (leader)`.
    private static String formatMachine(SessionView.MachineView machine) {
        String role = machine.leader() ? "leader" : machine.role();
        String state = machine.state().equals("running") ? role : machine.state();
        return state.isEmpty() ? machine.name() : "%s (%s)".formatted(machine.name(), state);
    }
}
