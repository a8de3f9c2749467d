package io.panal.api.reason;

import io.panal.api.reason.Wording.Content;
import io.panal.api.reason.Wording.Hole;
import io.panal.api.reason.Wording.Template;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Finds the kind of a sentence that has none: one from a field of Docker's or from the cluster's state, a node's
/// report, or the response of an earlier release.
///
/// The result always has the sentence from which it was made, so it reveals nothing more than that sentence.
public final class StoredSentences {
    /// Limits the searches for one sentence, which may come from a container. What is left then stays a quotation.
    private static final int STEPS_MAX = 2000;

    /// Limits the nesting of reasons.
    private static final int DEPTH_MAX = 12;

    /// The number of characters that a kind needs beside its holes, to be found after an unknown text.
    private static final int FIXED_LENGTH_MIN = 16;

    /// A kind that a sentence may have.
    ///
    /// @param fixedText the kind's sentence without its holes
    private record Candidate(ReasonKind kind, Template template, String fixedText) {
        static Candidate of(ReasonKind kind) {
            Template template = kind.wording().parse();
            return new Candidate(kind, template, template.fill(Collections.nCopies(template.valueCount(), "")));
        }
    }

    /// One search for the values of a sentence.
    ///
    /// @param accepts the test that each value must pass
    /// @param texts the values found so far
    private record Search(String sentence, Predicate<String> accepts, List<String> texts) {}

    /// The kinds that have words, the most specific first. Mere punctuation would match any program's text, and
    /// so would a state's word outside its hole.
    private static final List<Candidate> CANDIDATES = ReasonKinds.all().stream()
            .filter(kind -> !(kind instanceof StateText))
            .map(Candidate::of)
            .filter(candidate -> candidate.fixedText().chars().anyMatch(Character::isLetter))
            .sorted(Comparator.comparingInt(candidate -> -candidate.fixedText().length()))
            .toList();

    private static final Candidate PROBE = Candidate.of(UpdateText.PROBE_FAILS);

    private int steps;

    private StoredSentences() {}

    /// Returns the reason that has this English sentence; a quotation if no kind has it.
    public static Reason recover(String sentence) {
        return new StoredSentences().read(sentence, 0);
    }

    private Reason read(String sentence, int depth) {
        if (sentence.isEmpty() || depth > DEPTH_MAX) {
            return Reason.quotation(sentence);
        }
        Optional<Reason> whole = readKind(sentence, depth);
        if (whole.isPresent() && !mayHaveCutAClause(whole.get())) {
            return whole.get();
        }
        Optional<Reason> named = readAfterName(sentence, depth);
        if (named.isPresent() && countQuotedCharacters(named.get()) == 0) {
            return named.get();
        }
        Optional<Reason> clauses = readClauses(sentence, "; ", CommonText.AND, depth)
                .or(() -> readClauses(sentence, ": ", CommonText.BECAUSE, depth))
                .or(() -> readClauses(sentence, ". ", CommonText.NEXT_SENTENCE, depth));
        return Stream.of(whole, clauses, named)
                .flatMap(Optional::stream)
                .min(Comparator.comparingInt(StoredSentences::countQuotedCharacters))
                .orElseGet(() -> Reason.quotation(sentence));
    }

    /// Returns whether a kind has left a quotation that may be the rest of another clause. A kind such as
    /// `{*}, but {*}` also fits sentences in which its word belongs to a later clause, and a last hole takes all
    /// further clauses.
    private static boolean mayHaveCutAClause(Reason reason) {
        if (countQuotedCharacters(reason) == 0) {
            return false;
        }
        boolean beginsWithHole = ReasonKinds.find(reason.kind())
                .orElseThrow()
                .wording()
                .english()
                .startsWith("{");
        return beginsWithHole || reason.values().getLast().text().contains("; ");
    }

    private static int countQuotedCharacters(Reason reason) {
        return reason.isQuotation()
                ? reason.text().length()
                : reason.values().stream()
                        .mapToInt(StoredSentences::countQuotedCharacters)
                        .sum();
    }

    /// Reads a known sentence after a name and a colon, such as a release's cause after its service.
    private Optional<Reason> readAfterName(String sentence, int depth) {
        int blank = sentence.indexOf(' ');
        if (blank < 2 || sentence.charAt(blank - 1) != ':') {
            return Optional.empty();
        }
        Reason name = Reason.plain(sentence.substring(0, blank - 1));
        Reason rest = read(sentence.substring(blank + 1), depth + 1);
        return rest.kind().isEmpty() || rest.isQuotation()
                ? Optional.empty()
                : Optional.of(CommonText.BECAUSE.with(name, rest));
    }

    /// Reads a sentence that begins with a known clause and a separator.
    private Optional<Reason> readClauses(String sentence, String separator, ReasonKind joint, int depth) {
        for (int at = sentence.indexOf(separator); at > 0 && takeStep(); at = sentence.indexOf(separator, at + 1)) {
            Optional<Reason> first = readKind(sentence.substring(0, at), depth + 1);
            if (first.isPresent()) {
                return Optional.of(
                        joint.with(first.get(), read(sentence.substring(at + separator.length()), depth + 1)));
            }
        }
        return Optional.empty();
    }

    private Optional<Reason> readKind(String sentence, int depth) {
        for (Candidate candidate : CANDIDATES) {
            if (sentence.startsWith(candidate.template().prefix())) {
                Optional<Reason> reason = readAs(candidate, sentence, depth);
                if (reason.isPresent()) {
                    return reason;
                }
            }
        }
        return Optional.empty();
    }

    /// Reads a sentence that begins like a kind's sentence as that kind.
    private Optional<Reason> readAs(Candidate candidate, String sentence, int depth) {
        Template template = candidate.template();
        Optional<List<String>> texts = split(sentence, template, _ -> true);
        if (texts.isEmpty() || takesHeading(template, texts.get())) {
            return Optional.empty();
        }
        // In `{*} ({*} ago)`, the shortest first value would end at a parenthesis of its own.
        List<String> chosen = texts.get().stream().allMatch(StoredSentences::opensEachParenthesis)
                ? texts.get()
                : split(sentence, template, StoredSentences::opensEachParenthesis)
                        .orElse(texts.get());
        Object[] values = chosen.toArray();
        for (Hole hole : template.holes()) {
            String text = chosen.get(hole.index());
            if (hole.content() == Content.REASON || (hole.content() == Content.NAME_OR_REASON && text.contains(" "))) {
                values[hole.index()] = read(text, depth + 1);
            } else if (hole.content() == Content.QUOTATION) {
                values[hole.index()] = readQuotation(text, depth + 1);
            }
        }
        Reason reason = candidate.kind().with(values);
        return isGuess(candidate, reason) ? Optional.empty() : Optional.of(reason);
    }

    /// Returns whether only a few words after an unknown text, as in `{*} waits for {*}`, speak for a kind.
    private static boolean isGuess(Candidate candidate, Reason reason) {
        if (!candidate.template().prefix().isEmpty() || candidate.fixedText().length() >= FIXED_LENGTH_MIN) {
            return false;
        }
        Reason first = reason.values().getFirst();
        return first.isQuotation()
                || (countQuotedCharacters(first) > 0
                        && reason.values().getLast().isQuotation());
    }

    /// Reads another program's text. A node reports the failure of its own probe in place of a health check's output.
    private Reason readQuotation(String text, int depth) {
        return text.startsWith(PROBE.template().prefix()) && depth <= DEPTH_MAX
                ? readAs(PROBE, text, depth).orElseGet(() -> Reason.quotation(text))
                : Reason.quotation(text);
    }

    /// Returns whether a kind such as `{+} is no path` has taken a name and its colon for a part of its first value.
    private static boolean takesHeading(Template template, List<String> texts) {
        if (!template.prefix().isEmpty()) {
            return false;
        }
        Hole first = template.holes().getFirst();
        boolean takesNames = first.content() == Content.WORDS || first.content() == Content.NAME_OR_REASON;
        return takesNames && texts.get(first.index()).contains(": ");
    }

    /// Returns the shortest accepted values with which a template gives the sentence.
    private Optional<List<String>> split(String sentence, Template template, Predicate<String> accepts) {
        if (!sentence.endsWith(template.suffix())) {
            return Optional.empty();
        }
        var search = new Search(sentence, accepts, Arrays.asList(new String[template.valueCount()]));
        boolean fits = fillHoles(search, template.prefix().length(), template.holes())
                && template.fill(search.texts()).equals(sentence);
        return fits ? Optional.of(search.texts()) : Optional.empty();
    }

    /// Matches the rest of a sentence against the remaining holes, and stores the shortest values that fit.
    private boolean fillHoles(Search search, int from, List<Hole> holes) {
        String sentence = search.sentence();
        if (holes.isEmpty()) {
            return from == sentence.length();
        }
        Hole hole = holes.getFirst();
        String suffix = hole.suffix();
        int last = findLongestEnd(sentence, from, hole.content());
        int end = holes.size() == 1 ? sentence.length() - suffix.length() : sentence.indexOf(suffix, from);
        while (end >= from && end <= last && takeStep()) {
            String text = sentence.substring(from, end);
            search.texts().set(hole.index(), text);
            if (search.accepts().test(text)
                    && (hole.content() != Content.STATE || StateText.find(text).isPresent())
                    && fillHoles(search, end + suffix.length(), holes.subList(1, holes.size()))) {
                return true;
            }
            end = end == last ? -1 : sentence.indexOf(suffix, end + 1);
        }
        return false;
    }

    /// Returns the position at which a hole's value ends at the latest.
    private static int findLongestEnd(String sentence, int from, Content content) {
        boolean endsAtBlank = content == Content.WORD || content == Content.NAMES || content == Content.STATE;
        int blank = endsAtBlank ? sentence.indexOf(' ', from) : -1;
        while (content == Content.NAMES && blank > from && sentence.charAt(blank - 1) == ',') {
            blank = sentence.indexOf(' ', blank + 1);
        }
        return blank < 0 ? sentence.length() : blank;
    }

    private static boolean opensEachParenthesis(String text) {
        int open = 0;
        for (int at = 0; at < text.length() && open >= 0; at++) {
            if (text.charAt(at) == '(') {
                open++;
            } else if (text.charAt(at) == ')') {
                open--;
            }
        }
        return open >= 0;
    }

    private boolean takeStep() {
        return ++steps <= STEPS_MAX;
    }
}
