package io.panal.bench;

import io.panal.proxy.history.RequestHistory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.SplittableRandom;

/// Records a week of requests to 300 paths, as a proxy does.
public final class WeekOfRequests {
    private WeekOfRequests() {}

    /// Takes the history's directory, the service, the host, and the number of requests.
    public static void main(String[] words) {
        var history = new RequestHistory(Path.of(words[0]));
        var random = new SplittableRandom(1);
        int count = Integer.parseInt(words[3]);
        // The running proxy has the present hour.
        Duration span = Duration.ofDays(7).minusHours(1);
        Instant start = Instant.now().truncatedTo(ChronoUnit.HOURS).minus(span);
        for (long number = 0; number < count; number++) {
            Instant time = start.plusSeconds(number * span.toSeconds() / count);
            String path = "/page-" + random.nextInt(1 + random.nextInt(300)) + "/" + random.nextInt(100_000);
            long millis = (long) Math.exp(random.nextGaussian(3, 1.2));
            int status = random.nextInt(200) == 0 ? 500 : 200;
            String line = time + " 10.0.0." + random.nextInt(250) + " " + status + " " + random.nextInt(9000) + " "
                    + millis + " GET " + words[2] + " " + path + " 10.0.1.5:80 --";
            history.add(
                    words[1],
                    new RequestHistory.Request(time, words[2], path, status, millis, status == 500, true, line));
        }
        history.flush();
    }
}
