package io.panal.api.reason;

import io.panal.api.reason.Wording.Content;
import io.panal.api.reason.Wording.Hole;
import io.panal.api.reason.Wording.Template;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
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

    private record Candidate(ReasonKind kind, Template template) {
        /// Returns the sentence without its holes.
        String fixedText() {
            return template.fill(Collections.nCopies(template.valueCount(), ""));
        }
    }

    /// The kinds that have words, the most specific first. Mere punctuation would match any program's text.
    private static final List<Candidate> CANDIDATES = ReasonKinds.all().stream()
            .map(kind -> new Candidate(kind, kind.wording().parse()))
            .filter(candidate -> candidate.fixedText().chars().anyMatch(Character::isLetter))
            .sorted(Comparator.comparingInt(candidate -> -candidate.fixedText().length()))
            .toList();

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
        // A kind such as `{+} and {+}` would take a name, its colon and half of its reason for one value.
        Optional<Reason> named =
                whole.filter(reason -> beginsWith(reason, "{+}")).flatMap(_ -> readAfterName(sentence, depth));
        if (named.isPresent()) {
            return named.get();
        }
        if (whole.isPresent() && !mayHaveCutAClause(whole.get())) {
            return whole.get();
        }
        Optional<Reason> clauses = readClauses(sentence, "; ", CommonText.AND, depth)
                .or(() -> readClauses(sentence, ": ", CommonText.BECAUSE, depth))
                .or(() -> readClauses(sentence, ". ", CommonText.NEXT_SENTENCE, depth))
                .or(() -> readAfterName(sentence, depth));
        return Stream.concat(whole.stream(), clauses.stream())
                .min(Comparator.comparingInt(StoredSentences::countQuotedCharacters))
                .orElseGet(() -> Reason.quotation(sentence));
    }

    /// Returns whether a kind that begins with a hole has left a quotation. A kind such as `{*} to {*}` also fits
    /// sentences in which its word belongs to a later clause.
    private static boolean mayHaveCutAClause(Reason reason) {
        return countQuotedCharacters(reason) > 0 && beginsWith(reason, "{");
    }

    private static boolean beginsWith(Reason reason, String wording) {
        return ReasonKinds.find(reason.kind()).orElseThrow().wording().english().startsWith(wording);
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
            Template template = candidate.template();
            if (!sentence.startsWith(template.prefix())) {
                continue;
            }
            var texts = new String[template.valueCount()];
            if (fillHoles(sentence, template.prefix().length(), template.holes(), texts)
                    && template.fill(Arrays.asList(texts)).equals(sentence)) {
                Object[] values = Arrays.copyOf(texts, texts.length, Object[].class);
                for (Hole hole : template.holes()) {
                    if (hole.content() == Content.REASON) {
                        values[hole.index()] = read(texts[hole.index()], depth + 1);
                    }
                }
                return Optional.of(candidate.kind().with(values));
            }
        }
        return Optional.empty();
    }

    /// Matches the rest of a sentence against the remaining holes, and stores the shortest values that fit.
    private boolean fillHoles(String sentence, int from, List<Hole> holes, String[] texts) {
        if (holes.isEmpty()) {
            return from == sentence.length();
        }
        if (!sentence.endsWith(holes.getLast().suffix())) {
            return false;
        }
        Hole hole = holes.getFirst();
        String suffix = hole.suffix();
        int blank = hole.content() == Content.WORD ? sentence.indexOf(' ', from) : -1;
        int last = blank < 0 ? sentence.length() : blank;
        int end = holes.size() == 1 ? sentence.length() - suffix.length() : sentence.indexOf(suffix, from);
        while (end >= from && end <= last && takeStep()) {
            texts[hole.index()] = sentence.substring(from, end);
            if (fillHoles(sentence, end + suffix.length(), holes.subList(1, holes.size()), texts)) {
                return true;
            }
            end = end == last ? -1 : sentence.indexOf(suffix, end + 1);
        }
        return false;
    }

    private boolean takeStep() {
        return ++steps <= STEPS_MAX;
    }
}
