package io.panal.web.cluster;

import io.panal.http.HttpRefusal;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Set;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/// Checks compose files from the page.
///
/// The docker client copies files that a compose file names into configs, secrets and environments. These would be
/// the server's files, which the author may not be allowed to read.
final class ComposeFile {
    private static final Set<String> NAMING_FILES = Set.of("file", "env_file");

    private ComposeFile() {}

    /// @throws HttpRefusal 400 if the text is not YAML, or names a file
    static void check(String text) throws HttpRefusal {
        // An alias refers to a node that may have been checked already; check each node once.
        Set<Node> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Node> waiting = new ArrayDeque<>();
        try {
            for (Node document : new Compose(LoadSettings.builder().build()).composeAllFromString(text)) {
                waiting.add(document);
            }
        } catch (YamlEngineException wrong) {
            throw new HttpRefusal(400, "the compose file is not valid YAML: " + wrong.getMessage());
        }
        while (!waiting.isEmpty()) {
            Node node = waiting.remove();
            if (!seen.add(node)) {
                continue;
            }
            if (node instanceof SequenceNode sequence) {
                waiting.addAll(sequence.getValue());
            }
            if (node instanceof MappingNode mapping) {
                for (NodeTuple member : mapping.getValue()) {
                    checkKey(member.getKeyNode());
                    waiting.add(member.getKeyNode());
                    waiting.add(member.getValueNode());
                }
            }
        }
    }

    private static void checkKey(Node key) throws HttpRefusal {
        boolean isHidden = key.getTag().equals(Tag.BINARY);
        if (isHidden || (key instanceof ScalarNode scalar && NAMING_FILES.contains(scalar.getValue()))) {
            int line = key.getStartMark().map(Mark::getLine).orElse(0) + 1;
            throw new HttpRefusal(
                    400,
                    "line %d refers to a file, which this page cannot provide: create the config or secret first and write `external: true`, or set variables in `environment`"
                            .formatted(line));
        }
    }
}
