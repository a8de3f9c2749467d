package io.panal.api.reason;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.function.UnaryOperator;

/// A sentence as a kind with values, from which a client makes the sentence in its user's language.
///
/// @param kind the name of a [ReasonKind]; `QUOTATION` for a text that Panal cannot translate; empty for a name or
///     a number
/// @param values the values for the holes of the kind's sentence
/// @param text the quotation, name or number
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record Reason(String kind, List<Reason> values, String text) {
    /// The empty sentence.
    public static final Reason NONE = plain("");

    private static final String QUOTATION = "QUOTATION";

    public Reason {
        values = List.copyOf(values);
    }

    /// Returns a value that is the same in each language, such as a name.
    public static Reason plain(String text) {
        return new Reason("", List.of(), text);
    }

    /// Returns a text that is shown as it is, such as another program's error.
    public static Reason quotation(String text) {
        return text.isEmpty() ? NONE : new Reason(QUOTATION, List.of(), text);
    }

    /// Returns whether this is a text whose kind nobody knows.
    public boolean isQuotation() {
        return kind.equals(QUOTATION);
    }

    /// Returns whether this release can make the sentence. A later release may send other kinds.
    public boolean isKnown() {
        return isText()
                || (values.stream().allMatch(Reason::isKnown)
                        && ReasonKinds.find(kind)
                                .filter(known -> known.wording().parse().valueCount() == values.size())
                                .isPresent());
    }

    /// Returns the English sentence of a [known][#isKnown] reason.
    public String sentence() {
        return isText() ? text : ReasonKinds.find(kind).orElseThrow().format(values.toArray());
    }

    /// Appends a colon and a cause, unless the cause is empty.
    ///
    /// @param cause a reason, or a stored sentence
    public Reason because(Object cause) {
        return cause.toString().isEmpty() ? this : CommonText.BECAUSE.with(this, cause);
    }

    /// Appends a semicolon and a further clause, unless the clause is empty.
    ///
    /// @param clause a reason, or a stored sentence
    public Reason and(Object clause) {
        return clause.toString().isEmpty() ? this : CommonText.AND.with(this, clause);
    }

    /// Returns the reason whose sentence is this one after an edit, such as a cut. Its values contain nothing that
    /// the edit has removed from the sentence.
    public Reason rewrite(UnaryOperator<String> edit) {
        String edited = edit.apply(sentence());
        Reason candidate = editTexts(edit);
        return candidate.sentence().equals(edited) ? candidate : StoredSentences.recover(edited);
    }

    private Reason editTexts(UnaryOperator<String> edit) {
        return isText()
                ? new Reason(kind, values, edit.apply(text))
                : new Reason(
                        kind,
                        values.stream().map(value -> value.editTexts(edit)).toList(),
                        "");
    }

    private boolean isText() {
        return kind.isEmpty() || isQuotation();
    }

    /// Returns the English sentence, so that a reason can be the value of [ReasonKind#format].
    @Override
    public String toString() {
        return isKnown() ? sentence() : kind + values;
    }
}
