package io.panal.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Condition;
import io.panal.api.reason.Remedy;
import io.panal.core.health.CpuUsage.Share;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies which problems and remedies [CpuUsage] derives from CPU usage, on a host with two cores and a single
/// task.
class CpuUsageTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            a job uses all cores  | 0   | 2 0.2 0   | 1.9 0.1 0 | ''
            busy neighbours       | 0   | 0.2 1 0   | 0.1 0.3 0 | ''
            bound to one core     | 1   | 1 1 0     | 1 1 0     | ''
            a hog                 | 0   | 2 1 0     | 1.9 1 0   | WARNING .*its 2 cores are busy; service web .*cpu 1 web`
            a hog on shared cores | 0   | 0.3 1 0   | 0.3 1 0   | WARNING .*gets 0.3 of its 2 cores.*cpu 0.13 web`
            a program of the host | 0   | 2 1 0     | 0.2 1 0   | WARNING .*outside containers use 1.8 > `top`.*
            the machine's limit   | 6   | 2 1 1     | 0 0 0     | WARNING .*held at its limit of 2 cores > give.*
            the task's limit      | 0   | 0.2 1 0   | 0.1 1 1   | NOTE .*its own limit of about 0.1 cores.*cpu 1 web`
            """)
    void onlyWaitingForTheCpuIsAProblem(String state, double idle, String host, String task, String expected) {
        var use = new CpuUsage(
                2,
                idle,
                parseShare(host),
                parseShare(task),
                List.of(new CpuUsage.ContainerUsage("web.1", "web", false, parseShare(task))));

        assertThat(use.conditions().stream()
                        .map(found -> "%s %s > %s"
                                .formatted(
                                        found.severity(), found.cause(), Remedy.sanitize(found.cure(), "web"::equals)))
                        .collect(Collectors.joining("\n")))
                .as(state)
                .matches(expected);
    }

    @ParameterizedTest
    @CsvSource({"0.01, true", "0.01, false", "0.3, true"})
    void noCpuLimitIsAdvisedForATaskStarvedByOtherMachines(double cores, boolean isServer) {
        var share = new Share(cores, 1, 0);
        var use = new CpuUsage(2, 0, share, share, List.of(new CpuUsage.ContainerUsage("db.1", "db", isServer, share)));

        assertThat(use.conditions()).extracting(Condition::cure).containsExactly(Remedy.ADD_PROCESSORS.text());
    }

    private static Share parseShare(String numbers) {
        String[] words = numbers.split(" ", -1);
        return new Share(Double.parseDouble(words[0]), Double.parseDouble(words[1]), Double.parseDouble(words[2]));
    }
}
