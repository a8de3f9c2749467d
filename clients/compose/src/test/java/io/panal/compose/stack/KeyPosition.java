package io.panal.compose.stack;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/// The position of a key in a YAML file that has each key on a separate line.
///
/// @param number the line number, from 1
/// @param column the column, from 0
record KeyPosition(int number, int column) {
    /// Returns the position of every occurrence of a compose key in the YAML text.
    ///
    /// @param path the key's path, as written in the table of [Treatments]
    static Stream<KeyPosition> findAll(String text, String path) {
        List<KeyPosition> found = new ArrayList<>();
        new Compose(LoadSettings.builder().build())
                .composeString(text)
                .ifPresent(root -> collect(root, "", path, found));
        return found.stream();
    }

    private static void collect(Node node, String parentPath, String path, List<KeyPosition> found) {
        if (node instanceof SequenceNode sequence) {
            sequence.getValue().forEach(item -> collect(item, parentPath, path, found));
        }
        if (node instanceof MappingNode mapping) {
            for (NodeTuple tuple : mapping.getValue()) {
                String keyPath = Treatments.childPath(parentPath, ((ScalarNode) tuple.getKeyNode()).getValue());
                if (keyPath.equals(path)) {
                    Mark mark = tuple.getKeyNode().getStartMark().orElseThrow();
                    found.add(new KeyPosition(mark.getLine() + 1, mark.getColumn()));
                }
                collect(tuple.getValueNode(), keyPath, path, found);
            }
        }
    }

    /// Returns the YAML text without the key at this position and without the key's value.
    String removeFrom(String text) {
        List<String> lines = new ArrayList<>(Arrays.asList(text.split("\n", -1)));
        int end = number;
        while (end < lines.size() && indentation(lines.get(end)) > column) {
            end++;
        }
        String before = lines.get(number - 1).substring(0, column).stripTrailing();
        lines.subList(number - 1, end).clear();
        lines.add(number - 1, before);
        return String.join("\n", lines);
    }

    private static int indentation(String line) {
        return line.length() - line.stripLeading().length();
    }
}
