package io.panal.bench;

import io.panal.api.codec.Codec;
import io.panal.api.model.Cluster;
import io.panal.api.model.ExternalCa;
import io.panal.core.engine.ApiRequest;
import io.panal.core.engine.ApiResult;
import io.panal.core.engine.ClusterApi;
import io.panal.core.engine.KeyMaker;
import io.panal.core.engine.SwarmStanding;
import io.panal.core.store.View;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;

/// Benchmarks the CPU time of a manager's responses to list requests, including the JSON serialization.
final class Lists {
    private Lists() {}

    /// A stub that fails on any use, because list requests need no keys.
    private static final KeyMaker NO_KEYS = new KeyMaker() {
        @Override
        public Cluster.Rotation prepareRotation(
                Cluster.RootCa present, String certificate, String key, List<ExternalCa> externals) {
            throw new IllegalStateException("lists need no certificate");
        }

        @Override
        public String unlockKey() {
            throw new IllegalStateException("lists need no key");
        }
    };

    static void measure(View view) {
        String one = view.services().all().iterator().next().spec().name();
        for (int round = 1; round <= 5; round++) {
            System.out.printf(
                    "round %d, %,d services, %,d tasks: service ls %s; service ps %s%n",
                    round,
                    view.services().size(),
                    view.tasks().size(),
                    measureRequest(view, "/services", "status=true"),
                    measureRequest(view, "/tasks", "filters={\"service\":{\"%s\":true}}".formatted(one)));
        }
    }

    /// Prints the CPU time of `panal node what-if` for single workers, and for all workers together.
    static void measureWhatIf(View view) {
        var threads = ManagementFactory.getThreadMXBean();
        List<String> paths = view.nodes().all().stream()
                .filter(node -> !node.isManager())
                .map(node -> "/panal/nodes/%s/what-if".formatted(node.id()))
                .toList();
        for (int round = 1; round <= 5; round++) {
            String path = paths.get(round % paths.size());
            System.out.printf(
                    "round %d: service ls %s; what-if %s; of a drain %s%n",
                    round,
                    measureRequest(view, "/services", "status=true"),
                    measureRequest(view, path, ""),
                    measureRequest(view, path, "drain=1"));
        }
        long begin = threads.getCurrentThreadCpuTime();
        paths.forEach(path -> measureRequest(view, path, "brief=1"));
        System.out.printf(
                "what-if of all %,d nodes: %.1f s%n", paths.size(), (threads.getCurrentThreadCpuTime() - begin) / 1e9);
    }

    /// Handles one GET request, and returns the CPU time and response size as text.
    private static String measureRequest(View view, String path, String query) {
        var threads = ManagementFactory.getThreadMXBean();
        ClusterApi api = new ClusterApi(() -> "unused", NO_KEYS);
        long begin = threads.getCurrentThreadCpuTime();
        ApiResult result = api.handle(
                ApiRequest.get(path, query),
                view,
                new SwarmStanding.Manager(Fleet.MANAGER, Optional.of(Fleet.MANAGER)));
        if (result instanceof ApiResult.StreamedList(var elements)) {
            int bytes = elements.mapToInt(element -> Codec.JSON.write(element).length + 1)
                    .sum();
            return "%.0f ms, %,d bytes".formatted((threads.getCurrentThreadCpuTime() - begin) / 1e6, bytes);
        }
        if (result instanceof ApiResult.Costly(var response)) {
            int bytes = Codec.JSON.write(response.apply(Fleet.START_TIME.plusSeconds(60))
                            .body()
                            .orElseThrow())
                    .length;
            return "%.0f ms, %,d bytes".formatted((threads.getCurrentThreadCpuTime() - begin) / 1e6, bytes);
        }
        throw new IllegalStateException("%s got the response %s".formatted(path, result));
    }
}
