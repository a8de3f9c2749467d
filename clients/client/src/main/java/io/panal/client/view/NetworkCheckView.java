package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;

/// The result of comparing the nodes' kernels with the swarm's networks.
public final class NetworkCheckView extends JsonObject {
    public NetworkCheckView(JsonObject json) {
        super(json.map());
    }

    public List<Node> nodes() {
        return wrapAll(trees("Nodes"), Node::new);
    }

    public String scope() {
        return text("Scope");
    }

    /// The result on one node.
    public static final class Node extends JsonObject {
        public Node(JsonObject json) {
            super(json.map());
        }

        public String id() {
            return text("ID");
        }

        public String error() {
            return text("Error");
        }

        public List<String> problems() {
            return texts("Problems");
        }

        public String hostname() {
            return text("Hostname");
        }

        public List<Difference> differences() {
            return wrapAll(trees("Differences"), Difference::new);
        }
    }

    /// One thing that the kernel has otherwise than it should.
    public static final class Difference extends JsonObject {
        public Difference(JsonObject json) {
            super(json.map());
        }

        public String where() {
            return text("Where");
        }

        public String what() {
            return text("What");
        }

        public String found() {
            return text("Found");
        }

        public String desired() {
            return text("Wanted");
        }
    }
}
