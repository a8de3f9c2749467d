package io.panal.cli.volume;

import io.panal.api.request.Operation;
import io.panal.api.text.Sizes;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Confirmation;
import io.panal.cli.command.OneByOne;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.progress.ProgressPoller;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.VolumeView;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Implements `volume rm`, which deletes a volume's files, and `volume forget`, which abandons the data so that
/// services can start on another node.
public final class VolumeRemove {
    /// The time after which `volume rm` stops waiting for a blocked deletion.
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private VolumeRemove() {}

    /// Returns the command `volume rm`.
    static Subcommand remove() {
        var usage = new CommandUsage(
                "panal volume rm",
                "VOLUME [VOLUME...]",
                "Delete volumes with their files, on whichever node they are",
                List.of("panal volume rm", "panal volume remove"),
                "",
                CommandUsage.Arity.SOME);
        return new Subcommand.Leaf(
                usage, (arguments, session) -> OneByOne.run(arguments.operands(), name -> remove(name, session)));
    }

    /// Requests a volume's deletion, and waits until the node has deleted the files.
    public static void remove(String name, Session session) throws CommandFailure, IOException {
        EngineClient engine = session.engine();
        engine.delete(Operation.VOLUME_REMOVE, name);
        Duration begin = session.monotonicTime();
        ProgressPoller.pollUntil(
                session,
                () -> {
                    Optional<VolumeView> left = VolumeView.listOf(engine.list(Operation.VOLUME_LIST)).stream()
                            .filter(volume -> volume.name().equals(name)
                                    && !volume.nodeId().isEmpty())
                            .findFirst();
                    boolean isHindered = left.filter(volume -> !volume.notice().isEmpty()
                                    || !volume.state().equals("removing"))
                            .isPresent();
                    if (isHindered && session.monotonicTime().minus(begin).compareTo(TIMEOUT) > 0) {
                        throw CommandFailure.because("volume %s is not deleted yet, and will be as soon as possible: %s"
                                .formatted(
                                        name,
                                        left.get().notice().isEmpty()
                                                ? left.get().problem()
                                                : left.get().notice()));
                    }
                    return left.isEmpty();
                },
                130,
                () -> session.err().println("\nThe removal continues in the background."));
        session.out().println(name);
    }

    /// Returns the command `volume forget`, which abandons a volume's data so that services can start on another
    /// node.
    static Subcommand forget() {
        var usage = CommandUsage.of(
                "panal volume forget",
                "[OPTIONS] VOLUME",
                "Give up a volume's data, so that its services can start on another node",
                "-f, --force   Do not prompt for confirmation\n",
                CommandUsage.Arity.ONE);
        return new Subcommand.Leaf(usage, VolumeRemove::forget);
    }

    /// Abandons a volume's data after confirmation, so that the volume's services can start on another node.
    private static int forget(Arguments arguments, Session session) throws CommandFailure, IOException {
        String name = arguments.operand(0);
        VolumeView volume = new VolumeView(VolumeCommands.fetchVolume(session.engine(), name));
        String question = """
                WARNING! The swarm will no longer use the %2$s of volume %1$s on %3$s.
                Its services start with an empty volume, unless a node has another volume of this name.
                If that node is only cut off, they still run there too: switch it off first.
                Are you sure you want to continue? [y/N]\s""".formatted(name, Sizes.decimal(volume.sizeBytes()), volume.hostname());
        if (!arguments.isOn("force") && !volume.nodeId().isEmpty() && !Confirmation.confirm(session, question)) {
            throw CommandFailure.because("volume %s stays as it was".formatted(name));
        }
        session.engine().post(RequestPath.of(Operation.VOLUME_FORGET, name).with("version", volume.epoch()), null);
        session.out()
                .println(
                        volume.state().equals("node removed") || volume.state().equals("missing")
                                ? "The swarm has given up the data of volume %s.".formatted(name)
                                : "The swarm has given up the data of volume %1$s. %2$s sets its files aside, as a volume whose name begins with %1$s.replaced."
                                        .formatted(name, volume.hostname()));
        return 0;
    }
}
