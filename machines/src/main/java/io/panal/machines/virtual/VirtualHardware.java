package io.panal.machines.virtual;

import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;

/// One virtual machine in its hypervisor.
public interface VirtualHardware {
    /// Creates the machine with its own disk.
    ///
    /// @param steps gets a line before a step that takes long
    void create(Consumer<String> steps) throws IOException;

    boolean isRunning() throws IOException;

    /// Starts the machine and connects its network; booting continues after the return.
    void start() throws IOException;

    /// Waits until the machine has shut itself down.
    ///
    /// @return whether it has
    boolean awaitShutdown(Duration timeout) throws IOException;

    /// Cuts the machine's power; does nothing if it is not running.
    void kill() throws IOException;

    /// Removes the machine and its disk, if they exist, but not the machine's folder.
    void delete() throws IOException;

    /// The last lines of its kernel's output.
    String consoleTail() throws IOException;
}
