package io.panal.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.DockerContexts;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.ExitAction;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Base64;

/// The user's key that a pipeline passes in an environment variable, as a temporary context for one command.
///
/// @param removal the action that deletes the key's files
record EnvironmentKey(DaemonAddress daemon, Closeable removal) {
    /// The environment variable, which holds the file of `panal user add` in Base64.
    static final String VARIABLE = "PANAL_KEY";

    /// Unpacks the variable's value into a private temporary directory.
    static EnvironmentKey unpack(String value) throws CommandFailure {
        if (value.isBlank()) {
            // A CI system passes a missing secret as an empty value. Another daemon must not get the deployment.
            throw CommandFailure.because(VARIABLE + " is empty: set it to the user's file in Base64, or unset it");
        }
        var context = ContextArchives.read(
                Base64.getMimeDecoder().wrap(new ByteArrayInputStream(value.getBytes(UTF_8))), VARIABLE);
        try {
            var store = new DockerContexts(Files.createTempDirectory("panal-key-"));
            Closeable removal = ExitAction.register(store::deleteConfiguration);
            store.store(VARIABLE, context);
            return new EnvironmentKey(store.address(VARIABLE), removal);
        } catch (IOException failure) {
            throw CommandFailure.because(
                    "could not unpack %s into the temporary directory: %s".formatted(VARIABLE, failure.getMessage()));
        }
    }
}
