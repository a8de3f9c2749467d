package io.panal.containers.forwarding;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/// Sends lines to syslog, on this host or another.
final class Syslog implements Receiver {
    private final SyslogFormat form;
    private final ReceiverConnection wire;

    Syslog(SyslogFormat form, ReceiverConnection wire) {
        this.form = form;
        this.wire = wire;
    }

    @Override
    public void send(Line line) throws IOException {
        wire.send(form.formatLine(line).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public int localPort() {
        return wire.localPort();
    }

    @Override
    public void close() throws IOException {
        wire.close();
    }
}
