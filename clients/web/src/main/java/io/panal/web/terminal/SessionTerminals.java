package io.panal.web.terminal;

import io.panal.http.HttpRefusal;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The open terminals of one session, keyed by the names that browsers choose.
public final class SessionTerminals implements Closeable {
    /// Limits the open terminals of a session, because each terminal needs two threads and a process.
    private static final int TERMINALS_MAX = 40;

    /// The running browser terminals, by `MACHINE/ID` or `CONTAINER/ID`.
    private final Map<String, Terminal> terminalsByName = new HashMap<>();

    /// Starts the program of a terminal that does not exist yet.
    public interface Command {
        /// Starts the program in a terminal of this size.
        TerminalProgram start(Terminal.Size size) throws IOException;
    }

    /// Returns the terminal with this name, and starts the terminal if not running yet.
    ///
    /// @throws HttpRefusal 409 if too many terminals are open
    public Terminal open(String name, Command command, Terminal.Size size) throws IOException {
        synchronized (terminalsByName) {
            Terminal existing = terminalsByName.get(name);
            if (existing != null) {
                return existing;
            }
            if (terminalsByName.size() >= TERMINALS_MAX) {
                throw new HttpRefusal(409, "%d terminals are open: close some first".formatted(TERMINALS_MAX));
            }
            Terminal started = Terminal.start(command.start(size), () -> unregister(name));
            terminalsByName.put(name, started);
            return started;
        }
    }

    /// Removes a terminal from the registry after the terminal's program has exited.
    private void unregister(String name) {
        synchronized (terminalsByName) {
            terminalsByName.remove(name);
        }
    }

    /// Kills the programs of all terminals whose names begin with `prefix`.
    public void closeByPrefix(String prefix) {
        List<Terminal> ended = new ArrayList<>();
        synchronized (terminalsByName) {
            terminalsByName.forEach((name, terminal) -> {
                if (name.startsWith(prefix)) {
                    ended.add(terminal);
                }
            });
        }
        ended.forEach(Terminal::close);
    }

    @Override
    public void close() {
        closeByPrefix("");
    }
}
