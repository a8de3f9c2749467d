package io.panal.cli.swarm;

import io.panal.api.Hashes;
import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.OptionFiles;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.json.JsonObject;
import io.panal.client.progress.ProgressDisplay;
import io.panal.client.progress.ProgressPoller;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.NodeView;
import io.panal.client.view.SwarmView;
import io.panal.client.view.TlsInfoView;
import java.io.IOException;
import java.util.List;

/// Implements `swarm ca`, which prints or rotates the swarm's root CA certificate.
final class SwarmCa implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal swarm ca", "[OPTIONS]", "Display and rotate the root CA", """
            --ca-cert pem-file   Path to the PEM-formatted root CA certificate to use for the new cluster
            --ca-key pem-file   Path to the PEM-formatted root CA key to use for the new cluster
            --cert-expiry duration   Validity period for node certificates (ns|us|ms|s|m|h) (default 2160h0m0s)
            -d, --detach   Exit immediately instead of waiting for the root rotation to converge
            --external-ca external-ca   Specifications of one or more certificate signing endpoints
            -q, --quiet   Suppress progress output
            --rotate   Rotate the swarm CA - if no certificate or key are provided, new ones will be generated
            """, CommandUsage.Arity.NONE);
    /// The title of the progress line with the new root CA's digest.
    private static final String ROOT_DIGEST_LABEL = "desired root digest";
    /// The title of the progress bar that counts nodes with a certificate from the new CA.
    private static final String TLS_PROGRESS_LABEL = "  rotated TLS certificates";
    /// The title of the progress bar that counts nodes that trust the new root CA.
    private static final String CA_PROGRESS_LABEL = "  rotated CA certificates";

    private SwarmCa() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new SwarmCa());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        SwarmView swarm = session.engine().swarm();
        if (!arguments.isOn("rotate")) {
            for (String option : List.of("ca-cert", "ca-key", "cert-expiry", "external-ca")) {
                if (arguments.has(option)) {
                    throw CommandFailure.because(
                            "`--" + option + "` flag requires the `--rotate` flag to update the CA");
                }
            }
            printRootCertificate(session, swarm);
            return 0;
        }
        applyRotationOptions(arguments, swarm.spec());
        SwarmOptions.send(session.engine(), swarm, SwarmOptions.Rotation.NOTHING);
        if (arguments.isOn("detach")) {
            return 0;
        }
        awaitRotation(session, arguments.isOn("quiet"));
        if (!arguments.isOn("quiet")) {
            printRootCertificate(session, session.engine().swarm());
        }
        return 0;
    }

    private static void printRootCertificate(Session session, SwarmView swarm) throws CommandFailure {
        String root = swarm.tlsInfo().trustRoot();
        if (root.isEmpty()) {
            throw CommandFailure.because("No CA information available");
        }
        session.out().println(root.strip());
    }

    /// Validates the options of `swarm ca --rotate`, and changes the swarm spec to trigger a root CA rotation.
    private static void applyRotationOptions(Arguments arguments, SwarmView.Spec spec) throws CommandFailure {
        if (arguments.has("ca-key") && !arguments.has("ca-cert")) {
            throw CommandFailure.because("the --ca-key flag requires that a --ca-cert flag and/or --external-ca flag "
                    + "be provided as well");
        }
        if (arguments.has("external-ca") && !arguments.has("ca-cert")) {
            throw CommandFailure.because(
                    "--external-ca needs --ca-cert with the external CA's root; to keep the present root, use swarm update --external-ca");
        }
        if (arguments.has("ca-cert") && !arguments.has("ca-key") && !arguments.has("external-ca")) {
            throw CommandFailure.because("--ca-cert needs --ca-key or --external-ca");
        }
        SwarmOptions.applyCaOptions(arguments, spec);
        JsonObject caConfig = spec.make("CAConfig");
        caConfig.put("ForceRotate", caConfig.number("ForceRotate") + 1);
        if (arguments.has("ca-cert")) {
            caConfig.put("SigningCACert", OptionFiles.read(arguments.text("ca-cert")));
        }
        if (arguments.has("ca-key")) {
            caConfig.put("SigningCAKey", OptionFiles.read(arguments.text("ca-key")));
        }
    }

    private static void awaitRotation(Session session, boolean quiet) throws CommandFailure, IOException {
        var display = new ProgressDisplay(session.out(), session.isTerminal(), quiet);
        display.updateLine(ROOT_DIGEST_LABEL, "");
        display.updateLine(TLS_PROGRESS_LABEL, "");
        display.updateLine(CA_PROGRESS_LABEL, " ");
        var engine = session.engine();
        var done = new boolean[1];
        ProgressPoller.pollUntil(
                session,
                () -> {
                    SwarmView swarm = engine.swarm();
                    if (done[0]) {
                        return true;
                    }
                    done[0] = showRotationProgress(display, swarm, NodeView.listOf(engine.list(Operation.NODE_LIST)));
                    return false;
                },
                () -> display.printMessage("", "Operation continuing in background."));
    }

    /// Updates the progress bars of a CA rotation, and returns whether all nodes have the new certificate and
    /// trust root.
    private static boolean showRotationProgress(ProgressDisplay display, SwarmView swarm, List<NodeView> nodes) {
        TlsInfoView expected = swarm.tlsInfo();
        display.updateLine(ROOT_DIGEST_LABEL, "sha256:" + Hashes.hex(expected.trustRoot()));
        int certificates = 0;
        int roots = 0;
        for (NodeView node : nodes) {
            TlsInfoView held = node.tlsInfo();
            boolean issued = held.issuerPublicKey().equals(expected.issuerPublicKey())
                    && held.issuerSubject().equals(expected.issuerSubject());
            certificates += issued ? 1 : 0;
            roots += held.trustRoot().equals(expected.trustRoot()) ? 1 : 0;
        }
        boolean issuedAll = certificates == nodes.size() && !swarm.isRootRotationInProgress();
        display.updateBar(TLS_PROGRESS_LABEL, "", certificates, nodes.size(), "nodes");
        display.updateBar(CA_PROGRESS_LABEL, "", issuedAll ? roots : 0, nodes.size(), "nodes");
        return issuedAll && roots == nodes.size();
    }
}
