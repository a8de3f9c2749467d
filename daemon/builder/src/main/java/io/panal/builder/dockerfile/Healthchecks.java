package io.panal.builder.dockerfile;

import io.panal.api.text.Durations;
import java.time.Duration;
import java.util.Locale;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Parses a `HEALTHCHECK` instruction into the JSON of an image configuration.
final class Healthchecks {

    private Healthchecks() {}

    /// Parses a `HEALTHCHECK` instruction into the JSON of an image configuration.
    static ObjectNode of(Instruction instruction) throws BuildException {
        ObjectNode check = JsonNodeFactory.instance.objectNode();
        ArrayNode test = check.putArray("Test");
        String[] parts = instruction.rest().split("\\s+", 2);
        if (parts[0].equalsIgnoreCase("NONE")) {
            test.add("NONE");
            return check;
        }
        if (!parts[0].equalsIgnoreCase("CMD") || parts.length < 2) {
            throw new BuildException(
                    "Unknown type \"%s\" in HEALTHCHECK (try CMD)".formatted(parts[0].toUpperCase(Locale.ROOT)));
        }
        Instruction command = Dockerfile.parseInstruction("CMD " + parts[1]);
        if (command.jsonArguments().isPresent()) {
            test.add("CMD");
            command.jsonArguments().get().forEach(test::add);
        } else {
            test.add("CMD-SHELL").add(command.rest());
        }
        copyDurationFlag(instruction, "interval", check, "Interval");
        copyDurationFlag(instruction, "timeout", check, "Timeout");
        copyDurationFlag(instruction, "start-period", check, "StartPeriod");
        copyDurationFlag(instruction, "start-interval", check, "StartInterval");
        String retries = instruction.flag("retries");
        if (!retries.isEmpty()) {
            if (!retries.matches("[0-9]{1,6}")) {
                throw new BuildException("--retries must be a number, not " + retries);
            }
            check.put("Retries", Integer.parseInt(retries));
        }
        return check;
    }

    /// Stores a `HEALTHCHECK` flag such as `--interval` in nanoseconds under the JSON `key`, unless absent or
    /// zero.
    private static void copyDurationFlag(Instruction instruction, String flag, ObjectNode check, String key)
            throws BuildException {
        String text = instruction.flag(flag);
        if (text.isEmpty()) {
            return;
        }
        Duration span = Durations.parse(text)
                .orElseThrow(() -> new BuildException(Durations.parseError(text).orElseThrow()));
        if (span.isZero()) {
            return;
        }
        if (span.toMillis() < 1) {
            throw new BuildException("Interval \"%s\" cannot be less than 1ms".formatted(flag));
        }
        check.put(key, span.toNanos());
    }
}
