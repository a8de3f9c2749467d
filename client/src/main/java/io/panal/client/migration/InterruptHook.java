package io.panal.client.migration;

/// Runs an action if the user ends the program while this is open.
final class InterruptHook implements AutoCloseable {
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
