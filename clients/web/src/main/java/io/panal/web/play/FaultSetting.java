package io.panal.web.play;

import io.panal.http.HttpRefusal;
import io.panal.machines.model.Fault;
import java.util.Optional;

/// A fault to inject into a playground machine, as named in the API.
///
/// @param kind the fault's name: `kill`, `stop`, `pause`, `unplug`, `slow`, `lossy` or `full`
/// @param value the kilobits per second for `slow`, or the loss percentage for `lossy`; 0 for the default
public record FaultSetting(String kind, int value) {
    /// The default bandwidth of a machine with the injected fault `slow`.
    private static final int DEFAULT_KILOBITS_PER_SECOND = 500;
    /// The default packet loss of a machine with the injected fault `lossy`.
    private static final int DEFAULT_LOSS_PERCENT = 20;

    /// Validates this fault, and returns a copy with the default value filled in.
    ///
    /// @throws HttpRefusal 400 if the kind is unknown or the value is out of range
    public FaultSetting validate() throws HttpRefusal {
        return switch (kind) {
            case "kill", "stop", "pause", "unplug", "full" -> new FaultSetting(kind, 0);
            case "slow" -> validateRange(8, 10_000_000, DEFAULT_KILOBITS_PER_SECOND, "kilobits per second");
            case "lossy" -> validateRange(1, 100, DEFAULT_LOSS_PERCENT, "percent");
            default ->
                throw new HttpRefusal(
                        400,
                        "unknown fault \"%s\": use kill, stop, pause, unplug, slow, lossy or full".formatted(kind));
        };
    }

    /// Returns this fault with 0 replaced by the default value.
    ///
    /// @throws HttpRefusal 400 if the value is out of range
    private FaultSetting validateRange(int min, int max, int defaultValue, String unit) throws HttpRefusal {
        int requested = value == 0 ? defaultValue : value;
        if (requested < min || requested > max) {
            throw new HttpRefusal(400, "\"%s\" takes %d to %d %s".formatted(kind, min, max, unit));
        }
        return new FaultSetting(kind, requested);
    }

    /// Converts this setting to the fault of a running machine; empty for `kill` and `stop`, which stop the
    /// machine.
    Optional<Fault> toRunningFault() {
        return switch (kind) {
            case "pause" -> Optional.of(new Fault.Paused());
            case "unplug" -> Optional.of(new Fault.Unplugged());
            case "slow" -> Optional.of(new Fault.Slow(value));
            case "lossy" -> Optional.of(new Fault.Lossy(value));
            case "full" -> Optional.of(new Fault.Full());
            default -> Optional.empty();
        };
    }
}
