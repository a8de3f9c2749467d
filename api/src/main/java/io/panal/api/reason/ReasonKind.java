package io.panal.api.reason;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A kind of reason: a row in one of the tables that [ReasonKinds] lists.
public interface ReasonKind {
    /// Returns the name by which the API sends this kind. No two kinds have the same name.
    String name();

    /// Returns the sentence in each language.
    Wording wording();

    /// Returns a reason of this kind.
    ///
    /// @param values a [Reason] or a text for each hole. A text in the hole for a reason is a stored sentence
    default Reason with(Object... values) {
        Wording.Template template = wording().parse();
        if (values.length != template.valueCount()) {
            throw new IllegalStateException("%s cannot take %d values".formatted(name(), values.length));
        }
        var filled = new Reason[values.length];
        for (Wording.Hole hole : template.holes()) {
            Object value = values[hole.index()];
            filled[hole.index()] = value instanceof Reason reason
                    ? reason
                    : switch (hole.content()) {
                        case WORD, WORDS, NAMES -> Reason.plain(value.toString());
                        case REASON -> StoredSentences.recover(value.toString());
                        case NAME_OR_REASON ->
                            value.toString().contains(" ")
                                    ? StoredSentences.recover(value.toString())
                                    : Reason.plain(value.toString());
                        case STATE -> StateText.find(value.toString()).orElseGet(() -> Reason.plain(value.toString()));
                        case QUOTATION -> Reason.quotation(value.toString());
                    };
        }
        return new Reason(name(), List.of(filled), "");
    }

    /// Returns only the English sentence, for a field that has no room for a kind.
    default String format(@Nullable Object... values) {
        return wording().parse().fill(Arrays.stream(values).map(String::valueOf).toList());
    }
}
