package io.panal.client.session;

/// Runs an action if the program is terminated, such as by Ctrl-C, before this hook is closed.
public final class InterruptHook implements AutoCloseable {
    private final Thread hook;
    /// Controls whether the shutdown hook still runs the action; cleared by [#close].
    private volatile boolean isOpen = true;

    /// Registers the action as a shutdown hook.
    public InterruptHook(Runnable action) {
        hook = Thread.ofPlatform().name("interrupt hook").unstarted(() -> {
            if (isOpen) {
                action.run();
            }
        });
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /// Removes the hook, which would else keep all that the action refers to for as long as the process runs.
    @Override
    public void close() {
        isOpen = false;
        try {
            boolean _ = Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The shutdown has begun, and `isOpen` tells the hook.
        }
    }
}
