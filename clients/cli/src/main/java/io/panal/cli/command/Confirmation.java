package io.panal.cli.command;

import java.io.IOException;
import java.util.Locale;

/// Asks the user to confirm an irreversible action.
public final class Confirmation {
    private Confirmation() {}

    /// Prints a question, and returns whether the user's reply begins with `y`. The end of input means no.
    public static boolean confirm(Session session, String question) throws IOException {
        session.out().print(question);
        session.out().flush();
        var line = new StringBuilder();
        for (var next = session.in().read();
                next >= 0 && next != '\n';
                next = session.in().read()) {
            line.append((char) next);
        }
        return line.toString().strip().toLowerCase(Locale.ROOT).startsWith("y");
    }
}
