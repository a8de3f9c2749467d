package io.panal.node.engine.build;

import java.util.function.Consumer;

/// Sends the text of a classic build to the client, or withholds the text of a quiet build. Thread-safe.
final class BuildOutput implements Consumer<String> {
    /// Limits the text that a deployer's build sends.
    private static final long DEPLOYER_CHARACTERS_MAX = 16 << 20;
    /// The length of the end of the text that is kept for the case that the build fails.
    private static final int WITHHELD_CHARACTERS_MAX = 256 << 10;

    /// Sends text to the client.
    private final Consumer<String> client;
    /// The end of the text that was not sent.
    private final StringBuilder withheld = new StringBuilder();
    /// The number of characters that may still be sent.
    private long charactersLeft;

    BuildOutput(Consumer<String> client, boolean isQuiet, boolean isOfDeployer) {
        this.client = client;
        long limit = isOfDeployer ? DEPLOYER_CHARACTERS_MAX : Long.MAX_VALUE;
        this.charactersLeft = isQuiet ? 0 : limit;
    }

    @Override
    public synchronized void accept(String text) {
        if (charactersLeft > 0) {
            charactersLeft -= text.length();
            client.accept(
                    charactersLeft > 0 ? text : text + "\n[output clipped: its end follows if the build fails]\n");
            return;
        }
        withheld.append(text);
        if (withheld.length() > 2 * WITHHELD_CHARACTERS_MAX) {
            withheld.delete(0, withheld.length() - WITHHELD_CHARACTERS_MAX);
        }
    }

    /// Sends the end of the withheld text, after the build has failed.
    synchronized void sendWithheld() {
        if (!withheld.isEmpty()) {
            client.accept(withheld.toString());
        }
    }
}
