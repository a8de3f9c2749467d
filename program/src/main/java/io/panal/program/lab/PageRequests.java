package io.panal.program.lab;

import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/// Requests the nginx page from every machine's address, to show that the published port works wherever the tasks
/// run.
record PageRequests(LabSettings site, Map<String, String> addresses, Console console) {
    /// The connect and read timeout for fetching the lab's nginx page.
    private static final int TIMEOUT_MILLIS = 10_000;

    /// Requests the nginx page from every lab machine, and prints the results.
    void fetchAll() throws CommandFailure {
        console.beginStep("8. Request the page from all six addresses");
        for (String machine : LabSettings.machines()) {
            String url = "http://%s:%d/".formatted(addresses.getOrDefault(machine, ""), Lab.PORT);
            console.printCommand("curl " + url);
            try {
                console.printIndented("%s  %s".formatted(machine, fetch(url)));
            } catch (IOException failed) {
                throw CommandFailure.because(
                        "%s does not serve the page (%s): %s\nTo find out why:  panal machine ssh %s docker service ps %s"
                                .formatted(
                                        machine,
                                        url,
                                        failed.getMessage(),
                                        LabSettings.MANAGERS.getFirst(),
                                        Lab.SERVICE));
            }
        }
        console.endStep("every address serves the same page");
    }

    /// Requests a web page, and returns the status code with the page's title.
    private static String fetch(String url) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url).toURL().openConnection();
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        try (InputStream body = connection.getInputStream()) {
            String page = new String(body.readAllBytes(), StandardCharsets.UTF_8);
            int begin = page.indexOf("<title>");
            int end = page.indexOf("</title>");
            String title =
                    begin < 0 || end < begin ? "%d bytes".formatted(page.length()) : page.substring(begin + 7, end);
            return "%d %s".formatted(connection.getResponseCode(), title);
        } finally {
            connection.disconnect();
        }
    }
}
