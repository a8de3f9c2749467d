package io.panal.volumes.relay;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.codec.Codec;
import io.panal.api.volume.Repositories;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.time.Instant;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// Responds on a manager to the requests of a worker's [S3Gateway] for signatures.
public final class S3Relay {
    private S3Relay() {}

    /// Serves the worker until it disconnects, or its permit no longer holds.
    ///
    /// @param settings the repository's variables, with its key
    public static void serve(Socket worker, Map<String, String> settings, boolean mayWrite, BooleanSupplier holds)
            throws IOException {
        var signer =
                new S3Signer(S3Location.parse(settings.getOrDefault(Repositories.LOCATION, "")), settings, mayWrite);
        var in = new DataInputStream(worker.getInputStream());
        var out = new DataOutputStream(worker.getOutputStream());
        for (String request = in.readUTF(); holds.getAsBoolean(); request = in.readUTF()) {
            S3Request.Signed signed = signer.sign(Managers.parse(request, S3Request.class), Instant.now());
            out.writeUTF(new String(Codec.JSON.write(signed), UTF_8));
        }
    }
}
