package io.panal.cli.service;

import io.panal.api.model.Label;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.deploy.DataGuard;
import io.panal.client.progress.Convergence;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Implements `service scale`, which sets the replica counts of services and, unless detached, waits for
/// convergence.
final class ServiceScale implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal service scale",
            "SERVICE=REPLICAS [SERVICE=REPLICAS...]",
            "Scale one or multiple replicated services",
            "-d, --detach   Exit immediately instead of waiting for the service to converge\n" + DataGuard.OPTION_HELP,
            CommandUsage.Arity.SOME);

    private ServiceScale() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new ServiceScale());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        for (String operand : arguments.operands()) {
            if (operand.indexOf('=') < 0) {
                throw CommandFailure.because("invalid scale specifier '" + operand + "'.\nSee '" + USAGE.path()
                        + " --help'.\n\nUsage:  " + USAGE.path() + " " + USAGE.operands() + "\n\n" + USAGE.summary());
            }
        }
        List<String> errors = new ArrayList<>();
        List<String> scaled = new ArrayList<>();
        for (String operand : arguments.operands()) {
            int equals = operand.indexOf('=');
            String reference = operand.substring(0, equals);
            try {
                scale(session, Updates.guard(session, arguments), reference, operand.substring(equals + 1));
                scaled.add(reference);
            } catch (CommandFailure | IOException failed) {
                errors.add(reference + ": " + failed.getMessage());
            }
        }
        if (!arguments.isOn("detach")) {
            for (String reference : scaled) {
                try {
                    Convergence.await(session, reference, false);
                } catch (CommandFailure | IOException failed) {
                    errors.add(reference + ": " + failed.getMessage());
                }
            }
        }
        if (!errors.isEmpty()) {
            throw CommandFailure.because(String.join("\n", errors));
        }
        return 0;
    }

    /// Sets the replica count of one service. An autoscaled service may only be scaled to or from zero.
    private static void scale(Session session, DataGuard guard, String reference, String count)
            throws CommandFailure, IOException {
        long replicas = parseReplicas(count);
        ServiceView service = ServiceCommands.inspect(session.engine(), reference);
        if (service.labels().containsKey(Label.SCALE_MAX.key()) && replicas > 0 && service.replicas() > 0) {
            throw CommandFailure.because(
                    "it scales by load: change its limits, as in `panal service update --label-add %s=%d %s`"
                            .formatted(Label.SCALE_MIN, replicas, reference));
        }
        if (service.isReplicated()) {
            service.spec().replicated().put("Replicas", replicas);
        } else if (service.spec().mode().isReplicatedJob()) {
            service.spec().replicatedJob().put("TotalCompletions", replicas);
        } else {
            throw CommandFailure.because("scale can only be used with replicated or replicated-job mode");
        }
        if (service.spec().containerSpec().hasMounts()) {
            guard.checkService(service.spec()).require();
        }
        Updates.warn(session, Updates.send(session, Updates.requestFor(service), service, ""));
        session.out().println(reference + " scaled to " + count);
    }

    private static long parseReplicas(String count) throws CommandFailure {
        try {
            long number = Long.parseLong(count);
            if (number >= 0 && !count.startsWith("+")) {
                return number;
            }
        } catch (NumberFormatException _) {
            throw invalid(count);
        }
        throw invalid(count);
    }

    /// Returns docker's error for a malformed replica count.
    private static CommandFailure invalid(String count) {
        return CommandFailure.because(
                "invalid replicas value " + count + ": strconv.ParseUint: parsing \"" + count + "\": invalid syntax");
    }
}
