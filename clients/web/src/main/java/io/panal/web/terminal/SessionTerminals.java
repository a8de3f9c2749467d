package io.panal.web.terminal;

import io.panal.api.reason.RefusalText;
import io.panal.http.HttpRefusal;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The open terminals of one session, keyed by the names that browsers choose.
public final class SessionTerminals implements Closeable {
    /// Limits the open terminals of a session, because each terminal needs two threads and a process.
    private static final int TERMINALS_MAX = 40;

    /// The running browser terminals, by `SCOPE/ID`, where the scope names a machine or a task.
    private final Map<String, Terminal> terminalsByName = new HashMap<>();
    /// The output that each terminal retains.
    private final int scrollbackBytes;

    /// Creates a registry whose terminals retain a megabyte of output each.
    public SessionTerminals() {
        this(ScrollbackBuffer.CAPACITY_BYTES_MAX);
    }

    /// Creates a registry whose terminals retain this much output each.
    public SessionTerminals(int scrollbackBytes) {
        this.scrollbackBytes = scrollbackBytes;
    }

    /// Starts the program of a terminal that does not exist yet.
    public interface Command {
        /// Starts the program in a terminal of this size.
        TerminalProgram start(Terminal.Size size) throws IOException;
    }

    /// Returns the running terminal with this name, if any.
    public Optional<Terminal> find(String name) {
        synchronized (terminalsByName) {
            return Optional.ofNullable(terminalsByName.get(name));
        }
    }

    /// Returns the terminal with this name, and starts the terminal if not running yet.
    ///
    /// @throws HttpRefusal 409 if too many terminals are open
    public Terminal open(String name, Command command, Terminal.Size size) throws IOException {
        Optional<Terminal> existing = find(name);
        if (existing.isPresent()) {
            return existing.get();
        }
        // A program on a slow node starts outside the lock, so that it holds up no other terminal.
        TerminalProgram program = command.start(size);
        synchronized (terminalsByName) {
            if (!terminalsByName.containsKey(name) && terminalsByName.size() < TERMINALS_MAX) {
                Terminal started = Terminal.start(program, scrollbackBytes, () -> unregister(name));
                terminalsByName.put(name, started);
                return started;
            }
        }
        try (program) {
            program.abort();
        }
        return find(name).orElseThrow(() -> new HttpRefusal(409, RefusalText.TOO_MANY_TERMINALS.format(TERMINALS_MAX)));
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
