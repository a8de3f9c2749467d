package io.panal.proxy.keepalived;

import io.panal.core.agent.AddressOrder;
import io.panal.kernel.system.UpgradeWatch;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/// Restarts the keepalived of one moving address after its program or a library was replaced. Not thread-safe.
///
/// keepalived cannot restart without releasing its address. So the holder restarts later than the other
/// candidates, which may be upgraded at the same time, and first drains the address.
final class KeepalivedUpgrades {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);
    /// The time by which the holder's restart follows that of the other candidates.
    private static final Duration HOLDER_DELAY = Duration.ofSeconds(10);
    /// The longest wait for keepalived's exit, during which new connections stay held back.
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

    private final KeepalivedFiles files;
    private final UpgradeWatch watch = new UpgradeWatch("keepalived");
    private Deadline nextCheck = Deadline.after(CHECK_INTERVAL);
    /// The earliest restart while this node holds the address.
    private Deadline holderRestart = Deadline.after(HOLDER_DELAY);

    KeepalivedUpgrades(KeepalivedFiles files) {
        this.files = files;
    }

    /// Ends an outdated keepalived, which `watch.sh` then starts again. Checks at most every two seconds.
    ///
    /// @param isKeepalived the test whether a process is this address's keepalived
    void applyIfDue(AddressOrder order, Predicate<ProcessHandle> isKeepalived)
            throws IOException, InterruptedException {
        if (!nextCheck.isOver()) {
            return;
        }
        nextCheck = Deadline.after(CHECK_INTERVAL);
        String pid = files.read("parent.pid");
        Optional<ProcessHandle> running = pid.matches("[0-9]{1,9}")
                ? ProcessHandle.of(Long.parseLong(pid)).filter(isKeepalived)
                : Optional.empty();
        Optional<Path> installed = Programs.find("keepalived");
        if (running.isEmpty()
                || installed.isEmpty()
                || UpgradeWatch.findReplacedFiles(running.get(), installed.get())
                        .isEmpty()) {
            holderRestart = Deadline.after(HOLDER_DELAY);
        } else if (holderRestart.isOver() || !isHolder()) {
            watch.restartIfReplaced(running.get(), installed.get(), () -> stop(running.get(), order));
        }
    }

    private boolean isHolder() throws IOException {
        return files.read("state").equals("MASTER");
    }

    /// Drains the address and ends keepalived, unless the installed program rejects the configuration.
    private void stop(ProcessHandle keepalived, AddressOrder order) throws IOException, InterruptedException {
        files.testConfiguration("vrrp.conf");
        var handover = new AddressHandover(order);
        if (isHolder()) {
            handover.begin();
        }
        keepalived.destroy();
        for (Deadline end = Deadline.after(STOP_TIMEOUT); isHolder() && !end.isOver(); ) {
            Thread.sleep(10);
        }
        handover.end();
    }
}
