package io.panal.kernel.system;

import java.lang.reflect.Proxy;

/// Installs handlers for POSIX signals to this process, for which Java has no supported API.
///
/// `sun.misc.Signal` exists in every Java 25 (module `jdk.unsupported`). The class is called by reflection,
/// because the compiler warns about direct uses.
public final class ProcessSignals {
    private ProcessSignals() {}

    /// Replaces the handler of a signal.
    ///
    /// @param name the signal's name without `SIG`, such as `HUP`
    /// @param action a callback that runs on a new thread for each signal
    public static void on(String name, Runnable action) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object proxy = Proxy.newProxyInstance(
                    ProcessSignals.class.getClassLoader(), new Class<?>[] {handler}, (self, method, arguments) -> {
                        if (method.getName().equals("handle")) {
                            action.run();
                        }
                        return null;
                    });
            Object _ = signal.getMethod("handle", signal, handler)
                    .invoke(null, signal.getConstructor(String.class).newInstance(name), proxy);
        } catch (ReflectiveOperationException missing) {
            throw new IllegalStateException(
                    "this Java runtime cannot handle signals: it lacks the module jdk.unsupported", missing);
        }
    }
}
