package io.panal.api.reason;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A line that the code of a command has printed, with the kind of its sentence.
///
/// The output of a container and the values of a compose file are plain text, even if they read like a sentence
/// of Panal.
///
/// @param margin the indentation, and the sign of a change or a remedy
public record OutputLine(String margin, Reason reason) {
    private static final Pattern MARGIN = Pattern.compile(" *(?:[-+~>] )?");

    /// The indentation of a container's output, and of the details of a change.
    private static final String INDENT = "    ";

    private static final List<String> OUTPUT_HEADINGS =
            List.of(DeploymentText.LAST_OUTPUT.name(), DeploymentText.LAST_OUTPUT_BEFORE_EXIT.name());

    /// The kinds that may occur in any detail of a change.
    private static final List<String> DETAIL_KINDS = List.of(
            DifferenceText.HIDDEN_VALUE.name(),
            DifferenceText.FURTHER_PORTS.name(),
            DifferenceText.BINARY_CONTENT.name(),
            DifferenceText.FURTHER_LINES.name(),
            DifferenceText.PORT_ON_TASKS_NODE.name());

    /// The only sentence that has line breaks, because Docker's has.
    private static final Wording WRAPPED = PreflightText.DIGEST_NOT_RECORDED.wording();

    /// Finds the kinds of a deployment's output, of its failure or of a message about a compose file.
    public static List<OutputLine> recoverMessages(String text) {
        List<String> lines = text.lines().toList();
        List<OutputLine> recovered = new ArrayList<>();
        boolean isContainerOutput = false;
        boolean isDifference = false;
        int next = 0;
        while (next < lines.size()) {
            String line = findWrapped(lines, next).orElse(lines.get(next));
            next += line.split("\n", -1).length;
            isContainerOutput &= line.startsWith(INDENT);
            if (isContainerOutput) {
                recovered.add(new OutputLine("", Reason.plain(line)));
                continue;
            }
            isDifference &= !findMargin(line).isEmpty();
            OutputLine message = isDifference ? recoverDetail(line) : recover(line);
            recovered.add(message);
            isContainerOutput = OUTPUT_HEADINGS.contains(message.reason.kind());
            isDifference |= message.reason.kind().equals(DeploymentText.CHANGED_BY_OTHER_CLIENT.name());
        }
        return recovered;
    }

    /// Finds the kinds of the changes that `panal stack diff` prints.
    public static List<OutputLine> recoverDifference(String text) {
        return text.lines()
                .map(line -> line.startsWith(INDENT) ? recoverDetail(line) : recover(line))
                .toList();
    }

    /// Returns the line as it was printed.
    public String text() {
        return margin + reason.sentence();
    }

    private static Optional<String> findWrapped(List<String> lines, int first) {
        if (!lines.get(first).startsWith(WRAPPED.parse().prefix())) {
            return Optional.empty();
        }
        int end = Math.min(lines.size(), first + (int) WRAPPED.english().lines().count());
        String joined = String.join("\n", lines.subList(first, end));
        boolean isWrapped = StoredSentences.recover(joined).kind().equals(PreflightText.DIGEST_NOT_RECORDED.name());
        return isWrapped ? Optional.of(joined) : Optional.empty();
    }

    private static OutputLine recover(String line) {
        String margin = findMargin(line);
        return new OutputLine(margin, StoredSentences.recover(line.substring(margin.length())));
    }

    /// Reads a changed key with its value, or a changed line of a config.
    private static OutputLine recoverDetail(String line) {
        OutputLine detail = recover(line);
        String text = line.substring(detail.margin.length());
        String kind = detail.reason.kind().equals(CommonText.BECAUSE.name())
                ? detail.reason.values().getLast().kind()
                : detail.reason.kind();
        boolean isMountedFile = kind.equals(DifferenceText.FILE_MOUNTED_AS.name())
                && (text.startsWith("secrets: ") || text.startsWith("configs: "));
        return isMountedFile || DETAIL_KINDS.contains(kind)
                ? detail
                : new OutputLine(detail.margin, Reason.plain(text));
    }

    private static String findMargin(String line) {
        Matcher margin = MARGIN.matcher(line);
        return margin.lookingAt() ? margin.group() : "";
    }
}
