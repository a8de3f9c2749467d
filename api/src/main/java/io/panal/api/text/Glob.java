package io.panal.api.text;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/// A wildcard pattern for paths or for the values of variables.
///
/// Matching simulates an NFA, following all possible matches at once, so the time grows only with the lengths of
/// text and pattern. Java's regular expressions backtrack, which takes exponential time for some patterns.
public final class Glob {
    /// Limits the length of a pattern, because compiling allocates objects for each character.
    private static final int PATTERN_CHARACTERS_MAX = 1 << 16;

    /// The compiled pattern's elements, which are the states of the matching automaton.
    private final List<Part> parts;
    /// Runs before each character of a text, and throws to cancel the matching.
    private final Runnable checkpoint;

    /// An element of a compiled glob pattern, and a state of the matching automaton.
    private sealed interface Part {
        /// Matches exactly one character that satisfies the predicate.
        record One(IntPredicate fits) implements Part {}

        /// Matches zero or more characters that satisfy the predicate.
        record Many(IntPredicate fits) implements Part {}

        /// Makes the next `count` parts of the pattern optional as a group.
        record OptionalGroup(int count) implements Part {}
    }

    /// The range between the previous match, or the text's start, and the next match, in code points.
    private record Gap(int start, int length) {}

    /// Signals an invalid glob pattern. The message is suitable for users.
    public static final class Malformed extends Exception {
        private static final long serialVersionUID = 1;

        Malformed(String reason) {
            super(reason);
        }
    }

    private Glob(List<Part> parts) {
        this(parts, () -> {});
    }

    private Glob(List<Part> parts, Runnable checkpoint) {
        this.parts = List.copyOf(parts);
        this.checkpoint = checkpoint;
    }

    /// Returns this pattern with an action that runs before each character, and throws to cancel the matching.
    public Glob withCheckpoint(Runnable action) {
        return new Glob(parts, action);
    }

    /// Accepts every code point; the predicate for wildcards that also match slashes.
    private static boolean matchesAnyCharacter(int letter) {
        return true;
    }

    /// Accepts any code point except `/`; the predicate for wildcards within a path segment.
    private static boolean isNotSlash(int letter) {
        return letter != '/';
    }

    /// Splits a pattern into code points, and rejects a pattern that is too long.
    private static int[] toCodePoints(String pattern) throws Malformed {
        if (pattern.length() > PATTERN_CHARACTERS_MAX) {
            throw new Malformed("a pattern is too long: more than %d characters".formatted(PATTERN_CHARACTERS_MAX));
        }
        return pattern.codePoints().toArray();
    }

    /// Returns a pattern element that matches exactly the code point `expected`.
    private static Part literal(int expected) {
        return new Part.One(letter -> letter == expected);
    }

    /// Compiles a pattern for a variable's value: `*` and `?` match any characters, and a backslash escapes the
    /// next character.
    ///
    /// @throws Malformed if the pattern is too long
    public static Glob compileForText(String pattern) throws Malformed {
        List<Part> parts = new ArrayList<>();
        int[] letters = toCodePoints(pattern);
        for (int i = 0; i < letters.length; i++) {
            boolean isKept = letters[i] == '\\' && i + 1 < letters.length;
            i += isKept ? 1 : 0;
            parts.add(
                    isKept
                            ? literal(letters[i])
                            : switch (letters[i]) {
                                case '*' -> new Part.Many(Glob::matchesAnyCharacter);
                                case '?' -> new Part.One(Glob::matchesAnyCharacter);
                                default -> literal(letters[i]);
                            });
        }
        return new Glob(parts);
    }

    /// Compiles a pattern for paths: `*` and `?` do not match slashes, and `**` matches any number of directories.
    ///
    /// Source: Go's `path/filepath.Match`, and the Dockerfile reference for `**`.
    ///
    /// @throws Malformed if the pattern is too long or has an invalid character class
    public static Glob compileForPath(String pattern) throws Malformed {
        List<Part> parts = new ArrayList<>();
        int[] letters = toCodePoints(pattern);
        int i = 0;
        while (i < letters.length) {
            boolean isDouble = letters[i] == '*' && i + 1 < letters.length && letters[i + 1] == '*';
            if (isDouble && i + 2 < letters.length && letters[i + 2] == '/') {
                parts.addAll(
                        List.of(new Part.OptionalGroup(2), new Part.Many(Glob::matchesAnyCharacter), literal('/')));
                i += 3;
            } else if (isDouble) {
                parts.add(new Part.Many(Glob::matchesAnyCharacter));
                i += 2;
            } else if (letters[i] == '[') {
                CharacterClassParser choice = new CharacterClassParser(pattern, letters, i + 1);
                parts.add(new Part.One(choice.read()));
                i = choice.at;
            } else {
                boolean isKept = letters[i] == '\\' && i + 1 < letters.length;
                i += isKept ? 1 : 0;
                parts.add(
                        isKept
                                ? literal(letters[i])
                                : switch (letters[i]) {
                                    case '*' -> new Part.Many(Glob::isNotSlash);
                                    case '?' -> new Part.One(Glob::isNotSlash);
                                    default -> literal(letters[i]);
                                });
                i++;
            }
        }
        return new Glob(parts);
    }

    /// Parses a character class in brackets, such as `[a-z_]` or `[^0-9]`.
    private static final class CharacterClassParser {
        /// The whole glob pattern, for error messages.
        private final String pattern;
        /// The code points of the glob pattern.
        private final int[] letters;
        /// The index of the next code point to parse.
        private int at;

        CharacterClassParser(String pattern, int[] letters, int at) {
            this.pattern = pattern;
            this.letters = letters;
            this.at = at;
        }

        /// Parses the character class up to and including the closing bracket, and returns the matching
        /// predicate.
        IntPredicate read() throws Malformed {
            boolean isNegated = peek() == '^';
            at += isNegated ? 1 : 0;
            List<IntPredicate> ranges = new ArrayList<>();
            do {
                int first = readCharacter();
                boolean isRange = peek() == '-';
                at += isRange ? 1 : 0;
                int last = isRange ? readCharacter() : first;
                ranges.add(letter -> letter >= first && letter <= last);
            } while (peek() != ']');
            at++;
            return letter -> ranges.stream().anyMatch(range -> range.test(letter)) != isNegated;
        }

        /// Returns the next code point without advancing; throws if the pattern ends inside the brackets.
        private int peek() throws Malformed {
            if (at >= letters.length) {
                throw new Malformed("syntax error in pattern: " + pattern);
            }
            return letters[at];
        }

        /// Consumes a possibly escaped character inside the brackets, and returns the code point.
        private int readCharacter() throws Malformed {
            if (peek() == '-' || peek() == ']') {
                throw new Malformed("syntax error in pattern: " + pattern);
            }
            at += peek() == '\\' ? 1 : 0;
            int letter = peek();
            at++;
            return letter;
        }
    }

    /// Adds to a set of automaton states all states that are reachable without consuming a character.
    private void addEpsilonClosure(BitSet next) {
        for (int i = next.nextSetBit(0); i >= 0 && i < parts.size(); i = next.nextSetBit(i + 1)) {
            switch (parts.get(i)) {
                case Part.One _ -> {}
                case Part.Many _ -> next.set(i + 1);
                case Part.OptionalGroup(int count) -> {
                    next.set(i + 1);
                    next.set(i + 1 + count);
                }
            }
        }
    }

    /// Advances the automaton's active states by a character.
    ///
    /// @param next the set that receives the states after the character
    private void step(BitSet current, int letter, BitSet next) {
        next.clear();
        for (int i = current.nextSetBit(0); i >= 0 && i < parts.size(); i = current.nextSetBit(i + 1)) {
            switch (parts.get(i)) {
                case Part.One(IntPredicate fits) when fits.test(letter) -> next.set(i + 1);
                case Part.Many(IntPredicate fits) when fits.test(letter) -> next.set(i);
                case Part.One _, Part.Many _, Part.OptionalGroup _ -> {}
            }
        }
        addEpsilonClosure(next);
    }

    /// Returns the end positions of all matches that begin at `from`, or also at any later position if
    /// `isAnywhere` is set. The positions are relative to `from`.
    private BitSet matchEnds(int[] text, int from, boolean isAnywhere) {
        BitSet first = new BitSet(parts.size() + 1);
        first.set(0);
        addEpsilonClosure(first);
        BitSet ends = new BitSet();
        BitSet now = (BitSet) first.clone();
        BitSet next = new BitSet(parts.size() + 1);
        for (int i = from; ; i++) {
            checkpoint.run();
            ends.set(i - from, now.get(parts.size()));
            if (i == text.length || now.isEmpty()) {
                return ends;
            }
            step(now, text[i], next);
            if (isAnywhere) {
                next.or(first);
            }
            BitSet previous = now;
            now = next;
            next = previous;
        }
    }

    /// Returns whether the pattern matches the whole string.
    public boolean matches(String text) {
        int[] letters = text.codePoints().toArray();
        return matchEnds(letters, 0, false).get(letters.length);
    }

    /// Returns whether the pattern matches a path or any parent directory of the path.
    public boolean matchesPathOrParent(String path) {
        int[] letters = path.codePoints().toArray();
        return matchEnds(letters, 0, false).stream()
                .anyMatch(end -> end > 0 && (end == letters.length || letters[end] == '/'));
    }

    /// Returns the code points in reverse order, for matching from the end of a string.
    private static int[] reverse(int[] letters) {
        int[] back = new int[letters.length];
        for (int i = 0; i < letters.length; i++) {
            back[i] = letters[letters.length - 1 - i];
        }
        return back;
    }

    /// Removes the shortest or longest matching prefix, or suffix if `isEnd` is set, like the shell's `#` and `%`
    /// expansions. Not for path patterns.
    public String trimMatch(String value, boolean isEnd, boolean isLongest) {
        int[] letters = value.codePoints().toArray();
        BitSet fitting = isEnd
                ? new Glob(parts.reversed(), checkpoint).matchEnds(reverse(letters), 0, false)
                : matchEnds(letters, 0, false);
        if (fitting.isEmpty()) {
            return value;
        }
        int length = isLongest ? fitting.length() - 1 : fitting.nextSetBit(0);
        return new String(letters, isEnd ? 0 : length, letters.length - length);
    }

    /// Finds the first or all matches, from left to right. Follows Go's `regexp.ReplaceAll`, which allows no empty
    /// match directly after another match.
    ///
    /// @param onMatch the receiver of the gap before each match
    /// @return the end of the last match; zero without a match
    private int findMatches(int[] text, boolean isAll, Consumer<Gap> onMatch) {
        BitSet endsOfReversed = new Glob(parts.reversed(), checkpoint).matchEnds(reverse(text), 0, true);
        int last = 0;
        for (int at = 0; at <= text.length && (isAll || at == 0); ) {
            int mirrored = endsOfReversed.previousSetBit(text.length - at);
            if (mirrored < 0) {
                break;
            }
            int start = text.length - mirrored;
            int end = start + matchEnds(text, start, false).length() - 1;
            if (end > last || start == 0) {
                onMatch.accept(new Gap(last, start - last));
            }
            last = end;
            at = Math.max(at + 1, end);
        }
        return last;
    }

    /// Returns the number of matches that [#replace] would replace. Not for path patterns.
    public int count(String value) {
        int[] count = {0};
        int _ = findMatches(value.codePoints().toArray(), true, _ -> count[0]++);
        return count[0];
    }

    /// Returns `value` with the first match, or all matches, replaced. Not for path patterns.
    public String replace(String value, String replacement, boolean isAll) {
        int[] letters = value.codePoints().toArray();
        StringBuilder text = new StringBuilder();
        int done = findMatches(
                letters,
                isAll,
                gap -> text.append(new String(letters, gap.start(), gap.length()))
                        .append(replacement));
        return text.append(new String(letters, done, letters.length - done)).toString();
    }
}
