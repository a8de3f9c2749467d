package io.panal.api.reason;

import java.util.ArrayList;
import java.util.List;

/// The sentence of a kind of reason in each language.
///
/// The English sentence has a hole for each value: `{}` for a word, `{+}` for several, `{,}` for names with commas
/// between them, `{*}` for a further reason, `{~}` for a name or a phrase in its place, `{=}` for a word of
/// [StateText], and `{"}` for another program's text. Holes take the values in their order, unless they have
/// numbers, as `{2}` and `{1*}` do. A translation names the values by `$1`, `$2`.
///
/// @param plainEnglish what the page shows in place of a terse sentence of Docker; empty if it shows the sentence
public record Wording(String english, String spanish, String plainEnglish) {
    /// What a hole takes.
    public enum Content {
        WORD,
        WORDS,
        NAMES,
        REASON,
        NAME_OR_REASON,
        STATE,
        QUOTATION
    }

    /// A hole of the English sentence.
    ///
    /// @param index the position of its value, from 0
    /// @param suffix the text between this hole and the next
    public record Hole(int index, Content content, String suffix) {}

    /// The English sentence, split at its holes.
    ///
    /// @param prefix the text before the first hole
    public record Template(String prefix, List<Hole> holes) {
        /// Returns the number of values that the sentence needs.
        public int valueCount() {
            int count = 0;
            for (Hole hole : holes) {
                count = Math.max(count, hole.index() + 1);
            }
            return count;
        }

        /// Returns the text after the last hole; the whole sentence if it has no hole.
        String suffix() {
            return holes.isEmpty() ? prefix : holes.getLast().suffix();
        }

        /// Returns the sentence with these values in its holes.
        public String fill(List<?> values) {
            if (values.size() != valueCount()) {
                throw new IllegalStateException("%s cannot take the values %s".formatted(this, values));
            }
            var sentence = new StringBuilder(prefix);
            for (Hole hole : holes) {
                sentence.append(values.get(hole.index())).append(hole.suffix());
            }
            return sentence.toString();
        }
    }

    public Wording(String english, String spanish) {
        this(english, spanish, "");
    }

    /// Splits the English sentence at its holes.
    public Template parse() {
        int start = findHole(0);
        String prefix = english.substring(0, start);
        List<Hole> holes = new ArrayList<>();
        while (start < english.length()) {
            int close = english.indexOf('}', start);
            char first = english.charAt(start + 1);
            Content content = switch (english.charAt(close - 1)) {
                case '+' -> Content.WORDS;
                case ',' -> Content.NAMES;
                case '*' -> Content.REASON;
                case '~' -> Content.NAME_OR_REASON;
                case '=' -> Content.STATE;
                case '"' -> Content.QUOTATION;
                default -> Content.WORD;
            };
            start = findHole(close);
            int index = Character.isDigit(first) ? first - '1' : holes.size();
            holes.add(new Hole(index, content, english.substring(close + 1, start)));
        }
        return new Template(prefix, List.copyOf(holes));
    }

    /// Returns the position of the next hole, or the sentence's length. The braces of a Go template are no hole.
    private int findHole(int from) {
        for (int open = english.indexOf('{', from); open >= 0; open = english.indexOf('{', open + 1)) {
            if (english.indexOf('}', open) - open <= "{1*".length()) {
                return open;
            }
        }
        return english.length();
    }
}
