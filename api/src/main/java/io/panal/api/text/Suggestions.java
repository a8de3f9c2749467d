package io.panal.api.text;

import io.panal.api.reason.ComposeText;
import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;

/// Builds "did you mean" suggestions for misspelled words.
public final class Suggestions {
    private Suggestions() {}

    /// Returns Docker's ` (did you mean X?)`, or an empty string if no known word is within an edit distance of
    /// two.
    public static String of(String word, Collection<String> known) {
        return nearest(word, new TreeSet<>(known), 2)
                .map(" (did you mean %s?)"::formatted)
                .orElse("");
    }

    /// Returns a "did you mean" suffix for messages about compose files, tolerating an error in every third
    /// letter; an empty string if no known word is close.
    public static String forComposeMessage(String word, Collection<String> known) {
        return nearest(word, known, (Math.min(word.length(), 12) + 1) / 3)
                .map(nearest -> "; " + ComposeText.DID_YOU_MEAN_KEY.format(nearest))
                .orElse("");
    }

    /// Returns the known word with the smallest edit distance, ignoring case; empty if none is within
    /// `distanceMax`. An edit is a letter that is wrong, missing, added, or swapped with the next letter.
    public static Optional<String> nearest(String word, Collection<String> known, int distanceMax) {
        Optional<String> nearest = Optional.empty();
        int least = distanceMax + 1;
        for (String candidate : known) {
            if (Math.abs(candidate.length() - word.length()) < least) {
                int mistakes = editDistance(word.toLowerCase(Locale.ROOT), candidate.toLowerCase(Locale.ROOT));
                nearest = mistakes < least ? Optional.of(candidate) : nearest;
                least = Math.min(least, mistakes);
            }
        }
        return nearest;
    }

    /// Counts the insertions, deletions, substitutions and adjacent swaps that turn a word into another word.
    private static int editDistance(String one, String other) {
        int[][] distances = new int[one.length() + 1][other.length() + 1];
        for (int i = 0; i <= one.length(); i++) {
            for (int j = 0; j <= other.length(); j++) {
                distances[i][j] = i == 0 || j == 0 ? i + j : computeDistanceCell(one, other, distances, i, j);
            }
        }
        return distances[one.length()][other.length()];
    }

    /// Computes the edit distance of the prefixes of length `i` and `j`, from the table of shorter prefixes.
    private static int computeDistanceCell(String one, String other, int[][] distances, int i, int j) {
        boolean isSame = one.charAt(i - 1) == other.charAt(j - 1);
        int least = Math.min(
                distances[i - 1][j - 1] + (isSame ? 0 : 1), Math.min(distances[i - 1][j], distances[i][j - 1]) + 1);
        boolean isSwapped =
                i > 1 && j > 1 && one.charAt(i - 1) == other.charAt(j - 2) && one.charAt(i - 2) == other.charAt(j - 1);
        return isSwapped ? Math.min(least, distances[i - 2][j - 2] + 1) : least;
    }
}
