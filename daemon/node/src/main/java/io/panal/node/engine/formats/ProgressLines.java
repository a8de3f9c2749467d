package io.panal.node.engine.formats;

import io.panal.api.text.Printable;
import io.panal.containers.plan.ContainersException;
import io.panal.http.ClientGoneException;
import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import io.panal.images.client.RegistryException;
import io.panal.images.transfer.PullProgress;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/// Streams the progress of an operation such as a pull to the client, as JSON lines.
///
/// The response begins only with the first line, so that an earlier error can still set the HTTP status.
public final class ProgressLines {
    /// The HTTP request whose response receives the progress.
    private final Exchange exchange;
    /// The response body; empty until the first line is sent.
    private Optional<OutputStream> out = Optional.empty();
    /// The first error in writing to the client, after which further lines are dropped.
    private Optional<IOException> writeFailure = Optional.empty();

    /// Creates a progress stream for a request, without beginning the response.
    public ProgressLines(Exchange exchange) {
        this.exchange = exchange;
    }

    /// Sends one progress line. Interrupts the calling thread if the client has disconnected.
    public void accept(PullProgress line) {
        send(line.json());
    }

    /// Writes and flushes a JSON line. Interrupts the calling thread if the client has disconnected.
    private synchronized void send(String json) {
        try {
            if (writeFailure.isEmpty()) {
                OutputStream open = out.isPresent() ? out.get() : exchange.stream(200, Exchange.JSON);
                out = Optional.of(open);
                open.write((json + "\r\n").getBytes(StandardCharsets.UTF_8));
                open.flush();
            }
        } catch (IOException gone) {
            writeFailure = Optional.of(gone);
            Thread.currentThread().interrupt();
        }
    }

    /// Sends a `stream` message, which the client prints unchanged.
    public void sendText(String text) {
        ObjectNode node = JsonBodies.object();
        node.put("stream", text);
        send(node.toString());
    }

    /// Sends an `aux` message: data that the client stores but does not print.
    public void sendAux(ObjectNode data) {
        ObjectNode node = JsonBodies.object();
        node.set("aux", data);
        send(node.toString());
    }

    /// Ends the stream with an error line, or throws the error if the response has not begun.
    public void fail(HttpRefusal refusal) throws IOException {
        fail(refusal, 0);
    }

    /// Reports a failure to the client, which would otherwise only see the stream end. Disconnects and interrupts
    /// are rethrown.
    ///
    /// @throws HttpRefusal with the matching status, if the response has not begun
    public void fail(IOException failure) throws IOException {
        switch (failure) {
            case ClientGoneException gone -> throw gone;
            case InterruptedIOException stopped -> throw stopped;
            case HttpRefusal refusal -> fail(refusal, 0);
            case RegistryException refused -> fail(Refusals.of(refused), 0);
            case ContainersException refused -> fail(Refusals.of(refused), 0);
            default -> fail(new HttpRefusal(500, String.valueOf(failure.getMessage())), 0);
        }
    }

    /// Ends the stream with an error line and an exit code, or throws the error if the response has not begun.
    ///
    /// @param code the exit code of the command that failed; 0 if no command failed
    public void fail(HttpRefusal refusal, int code) throws IOException {
        if (out.isEmpty()) {
            throw refusal;
        }
        sendErrorAndClose(refusal, code);
    }

    /// Sends an error as a JSON line even if the response has not begun, for requests whose clients look for
    /// errors only in the stream.
    public void failInStream(HttpRefusal refusal) throws IOException {
        sendErrorAndClose(refusal, 0);
    }

    /// Ends the progress stream with an error line.
    ///
    /// @param code the failed command's exit code; 0 if no command failed
    private void sendErrorAndClose(HttpRefusal refusal, int code) throws IOException {
        ObjectNode node = JsonBodies.object();
        ObjectNode detail = node.putObject("errorDetail");
        if (code != 0) {
            detail.put("code", code);
        }
        String message = Printable.lines(refusal.message());
        detail.put("message", message);
        node.put("error", message);
        send(node.toString());
        close();
    }

    /// Ends the response, if any line has been sent.
    public void close() throws IOException {
        if (out.isPresent()) {
            out.get().close();
        }
    }
}
