package io.panal.client.migration;

/// Runs an action if the program is terminated, such as by Ctrl-C, before this hook is closed.
final class InterruptHook implements AutoCloseable {
    /// Controls whether the shutdown hook still runs the action; cleared by [#close].
    private volatile boolean isOpen = true;

    InterruptHook(Runnable action) {
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(() -> {
            if (isOpen) {
                action.run();
            }
        }));
    }

    @Override
    public void close() {
        isOpen = false;
    }
}
