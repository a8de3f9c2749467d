package io.panal.cli.service;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Flag;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.deploy.DataGuard;
import io.panal.client.engine.RegistryLogin;
import io.panal.client.engine.RequestPath;
import io.panal.client.progress.Convergence;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Implements `service update`, which changes or rolls back a service's spec and, unless detached, waits for
/// convergence.
final class ServiceUpdate implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal service update",
            "[OPTIONS] SERVICE",
            "Update a service",
            UpdateOptions.TEXT,
            CommandUsage.Arity.ONE);

    private ServiceUpdate() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new ServiceUpdate());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        String reference = arguments.operand(0);
        boolean rollback = arguments.isOn("rollback");
        if (rollback) {
            validateRollbackFlags(arguments);
        }
        ServiceView service = ServiceCommands.inspect(session.engine(), reference);
        RequestPath query = Updates.requestFor(service);
        if (rollback) {
            query.with("rollback", "previous");
        }
        var spec = new SpecEditor(new ServiceSpecView(service.make("Spec")));
        List<String> warnings = new ArrayList<>();
        if (rollback) {
            Updates.guard(session, arguments).checkRollback(service).require();
        } else {
            boolean hadMounts = spec.container().hasMounts();
            new SpecUpdater(arguments, session, spec).apply();
            if (hadMounts || spec.container().hasMounts()) {
                Updates.guard(session, arguments).checkService(spec.tree()).require();
            }
        }
        String headers = "";
        if (arguments.has("image") && !rollback) {
            spec.container().put("Image", arguments.text("image"));
            ResolvedImage response = ResolvedImage.of(session, spec, arguments);
            headers = response.headers();
            warnings.addAll(response.warnings());
        } else if (arguments.isOn("with-registry-auth")) {
            headers = RegistryLogin.header(
                    session.configuration(), spec.container().image());
        }
        if (headers.isEmpty()) {
            query.with("registryAuthFrom", "spec");
        }
        warnings.addAll(Updates.send(session, query, service, headers));
        Updates.warn(session, warnings);
        session.out().println(reference);
        if (!arguments.isOn("detach")) {
            Convergence.await(session, reference, arguments.isOn("quiet"));
        }
        return 0;
    }

    private static void validateRollbackFlags(Arguments arguments) throws CommandFailure {
        List<String> allowed = List.of("rollback", "detach", "quiet", "with-registry-auth", DataGuard.OPTION);
        for (Flag flag : USAGE.flags()) {
            if (arguments.has(flag.name()) && !allowed.contains(flag.name())) {
                throw CommandFailure.because("other flags may not be combined with --rollback");
            }
        }
    }
}
