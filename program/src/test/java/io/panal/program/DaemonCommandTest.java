package io.panal.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Flag;
import io.panal.node.configuration.Key;
import io.panal.node.configuration.Keys;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests that the flags of `panal daemon` match the keys of `daemon.json`.
class DaemonCommandTest {
    @Test
    void eachDaemonJsonKeyHasAFlag() {
        List<String> expected = new ArrayList<>(List.of("config-file string", "validate "));
        for (Key key : Keys.ALL) {
            expected.add(key.flag() + " " + key.form().flagType());
        }
        CommandUsage usage = CommandUsage.of("panal daemon", "", "", DaemonCommand.OPTIONS, CommandUsage.Arity.NONE);

        assertThat(usage.flags().stream().map(flag -> flag.name() + " " + flag.type()))
                .containsExactlyInAnyOrderElementsOf(expected);
        assertThat(usage.flags()).extracting(Flag::help).allMatch(help -> !help.isEmpty());
    }
}
