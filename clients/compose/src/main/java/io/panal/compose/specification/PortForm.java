package io.panal.compose.specification;

import io.panal.api.reason.ComposeText;
import io.panal.compose.specification.ShortForm.Reporter;
import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Sequence;
import io.panal.compose.tree.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Parses the short port syntax `[[ADDRESS:]PUBLISHED:]TARGET[/PROTOCOL]`, in which both ports may be ranges.
final class PortForm {
    /// The short syntax of a compose service's `ports`, with the conversion to the long syntax.
    static final ShortForm SHORT = new ShortForm("127.0.0.1:8080-8081:80-81/tcp", (typed, complaint) -> switch (typed) {
        case Sequence sequence -> expandPorts(sequence, complaint);
        case Mapping _, Scalar _ -> Optional.of(typed);
    });

    /// A range of ports; both ends are included.
    private record Range(int first, int last) {
        /// Parses a port such as `80`, or a range such as `80-90`; empty if invalid.
        static Optional<Range> of(String text) {
            int dash = text.indexOf('-');
            String first = dash < 0 ? text : text.substring(0, dash);
            String last = dash < 0 ? text : text.substring(dash + 1);
            return ValueForms.isPort(first)
                            && ValueForms.isPort(last)
                            && Integer.parseInt(first) <= Integer.parseInt(last)
                    ? Optional.of(new Range(Integer.parseInt(first), Integer.parseInt(last)))
                    : Optional.empty();
        }

        /// Returns the number of ports in this range.
        int length() {
            return last - first + 1;
        }
    }

    private PortForm() {}

    /// Converts a `ports` list to Compose's long syntax, with ranges expanded; empty if an item is invalid.
    private static Optional<Tree> expandPorts(Sequence sequence, Reporter reporter) {
        List<Tree> ports = new ArrayList<>();
        for (Tree item : sequence.items()) {
            if (!(item instanceof Scalar scalar) || scalar.isNull()) {
                ports.add(item);
                continue;
            }
            List<Tree> expanded = expandPort(scalar, reporter);
            if (expanded.isEmpty()) {
                return Optional.empty();
            }
            ports.addAll(expanded);
        }
        return Optional.of(new Sequence(sequence.place(), ports));
    }

    /// Expands one port in the short syntax to long-syntax mappings, one for each target port.
    ///
    /// @return the mappings; empty if the text is invalid, after the error was reported
    private static List<Tree> expandPort(Scalar input, Reporter reporter) {
        int slash = input.text().lastIndexOf('/');
        String ports = slash < 0 ? input.text() : input.text().substring(0, slash);
        int colon = ports.lastIndexOf(':');
        int before = colon < 0 ? -1 : ports.lastIndexOf(':', colon - 1);
        String published = colon < 0 ? "" : ports.substring(before + 1, colon);
        Optional<Range> target = Range.of(ports.substring(colon + 1));
        Optional<Range> publishedRange = published.isEmpty() ? target : Range.of(published);
        if (target.isEmpty() || publishedRange.isEmpty()) {
            String wrong = target.isEmpty() ? ports.substring(colon + 1) : published;
            reporter.error(input.place(), ComposeText.NO_PORT_NUMBER.format(wrong));
            return List.of();
        }
        if (target.get().length() != publishedRange.get().length()
                && target.get().length() > 1) {
            reporter.error(input.place(), ComposeText.RANGES_DIFFER.format(published, ports.substring(colon + 1)));
            return List.of();
        }
        Mapping port = Mapping.empty(input.place());
        if (before > 0) {
            port = port.with("host_ip", scalarAt(input, ShortForms.withoutBrackets(ports.substring(0, before))));
        }
        if (slash >= 0) {
            port = port.with("protocol", scalarAt(input, input.text().substring(slash + 1)));
        }
        List<Tree> expanded = new ArrayList<>();
        for (int i = 0; i < target.get().length(); i++) {
            Mapping one = port.with(
                    "target", scalarAt(input, String.valueOf(target.get().first() + i)));
            String outer = target.get().length() == 1
                    ? published
                    : String.valueOf(publishedRange.get().first() + i);
            expanded.add(published.isEmpty() ? one : one.with("published", scalarAt(input, outer)));
        }
        return expanded;
    }

    /// Creates a string scalar with the source position of another scalar.
    private static Scalar scalarAt(Scalar origin, String text) {
        return Scalar.ofString(origin.place(), text);
    }
}
