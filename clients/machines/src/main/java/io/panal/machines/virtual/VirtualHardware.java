package io.panal.machines.virtual;

import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;

/// Controls the lifecycle of a single virtual machine in a hypervisor.
public interface VirtualHardware {
    /// Creates the virtual machine and a dedicated disk, without starting the machine.
    ///
    /// @param steps the callback that receives a message before each slow step
    void create(Consumer<String> steps) throws IOException;

    /// Returns whether the virtual machine is powered on.
    boolean isRunning() throws IOException;

    /// Powers the machine on and connects the network. Returns without waiting for the boot to finish.
    void start() throws IOException;

    /// Waits until the virtual machine has shut down.
    ///
    /// @return false if the machine still runs after the timeout
    boolean awaitShutdown(Duration timeout) throws IOException;

    /// Powers the machine off without a shutdown. Does nothing if the machine is not running.
    void kill() throws IOException;

    /// Removes the virtual machine and the disk from the hypervisor, if present. Does not delete the machine's
    /// folder.
    void delete() throws IOException;

    /// Returns the last lines that the guest kernel wrote to the serial console.
    String consoleTail() throws IOException;
}
