package io.panal.api.reason;

/// The two sentences of a problem or a forecast as kinds with values.
///
/// @param reason what is wrong, or what would happen
/// @param remedy the advice for the user; may be [Reason#NONE]
public record Explanation(Reason reason, Reason remedy) {
    /// Explains two sentences that have arrived without their kinds.
    public static Explanation recover(String reason, String remedy) {
        return new Explanation(StoredSentences.recover(reason), StoredSentences.recover(remedy));
    }
}
