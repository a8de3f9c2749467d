package io.panal.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the suggestions for a name that `panal exec` does not find.
class HintsTest {
    @ParameterizedTest
    @ValueSource(strings = {"web", "wbe", "web.1", "shop_web", "shop_web.7"})
    void aServicesNameLeadsToItsTasks(String name) {
        List<String> tasks = List.of("shop_db.1", "shop_web.1", "shop_web.2");

        assertThat(Hints.suggestTasks(name, tasks, Map.of("shop_db", "shop", "shop_web", "shop")))
                .containsExactly("shop_web.1", "shop_web.2");
    }
}
