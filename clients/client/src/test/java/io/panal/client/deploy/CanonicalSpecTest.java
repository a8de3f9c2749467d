package io.panal.client.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ServiceSpecView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that service specs have the same canonical form exactly if the specs are equivalent.
class CanonicalSpecTest {
    private static JsonObject canonicalize(String spec) throws IOException {
        return CanonicalSpec.of(
                new ServiceSpecView(JsonObject.of(Json.read(spec.getBytes(StandardCharsets.UTF_8)))),
                Map.of("n1", "back"));
    }

    @ParameterizedTest(name = "{0} means {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {}                                                        | {"Mode": {"Replicated": {"Replicas": 1}}}
            {"Mode": {"Global": {}}}                                  | {"Mode": {"Global": {}, "Replicated": null}}
            {"EndpointSpec": {"Ports": [{"TargetPort": 80}]}}         | {"EndpointSpec": {"Mode": "vip", "Ports": [{"Protocol": "tcp", "TargetPort": 80, "PublishMode": "ingress"}]}}
            {"TaskTemplate": {"Networks": [{"Target": "back"}]}}      | {"Networks": [{"Target": "n1"}]}
            {"TaskTemplate": {"ContainerSpec": {"Env": ["A=1", "B"]}}} | {"TaskTemplate": {"ContainerSpec": {"Env": ["B", "A=1"], "Isolation": "default"}, "Runtime": "container"}}
            {"UpdateConfig": {"Parallelism": 1}}                      | {"UpdateConfig": {"Parallelism": 1, "MaxFailureRatio": 0, "FailureAction": "pause", "Order": "stop-first"}}
            {"TaskTemplate": {"ContainerSpec": {"Privileges": {"CredentialSpec": null, "NoNewPrivileges": false}}}} | {}
            {"TaskTemplate": {"ContainerSpec": {"Configs": [{"File": {"Name": "a"}}]}}} | {"TaskTemplate": {"ContainerSpec": {"Configs": [{"File": {"Name": "/a"}}]}}}
            {"TaskTemplate": {"ContainerSpec": {"Secrets": [{"File": {"Name": "a"}}]}}} | {"TaskTemplate": {"ContainerSpec": {"Secrets": [{"File": {"Name": "/run/secrets/a"}}]}}}
            {"Labels": {"com.docker.stack.image": "web"}}             | {}
            {"TaskTemplate": {"ContainerSpec": {"Image": "docker.io/library/web", "Env": ["A=2", "A=1"]}}} | {"TaskTemplate": {"ContainerSpec": {"Image": "web:latest", "Env": ["A=1"]}}}
            {"TaskTemplate": {"ContainerSpec": {"Hosts": ["::1 a b"], "CapabilityAdd": ["kill"]}}} | {"TaskTemplate": {"ContainerSpec": {"Hosts": ["::1 a", "::1 b"], "CapabilityAdd": ["CAP_KILL"]}}}
            {"TaskTemplate": {"ContainerSpec": {"Mounts": [{"Source": "/a//b/", "Consistency": "cached"}]}}} | {"TaskTemplate": {"ContainerSpec": {"Mounts": [{"Source": "/a/b"}]}}}
            {"Mode": {"ReplicatedJob": {"MaxConcurrent": 2}}}         | {"Mode": {"ReplicatedJob": {"MaxConcurrent": 2, "TotalCompletions": 2}}}
            """)
    void explicitDefaultsMakeNoDifference(String one, String other) throws IOException {
        assertThat(canonicalize(one)).isEqualTo(canonicalize(other));
    }

    @ParameterizedTest(name = "{0} does not mean {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {}                                                         | {"Mode": {"Replicated": {"Replicas": 0}}}
            {"UpdateConfig": {"Parallelism": 0}}                       | {}
            {"TaskTemplate": {"ContainerSpec": {"Init": false}}}       | {}
            {"TaskTemplate": {"ContainerSpec": {"StopGracePeriod": 0}}} | {}
            {"TaskTemplate": {"RestartPolicy": {"Delay": 0}}}          | {}
            {"Labels": {"a": ""}}                                      | {}
            {"TaskTemplate": {"ContainerSpec": {"Args": ["a", "b"]}}}  | {"TaskTemplate": {"ContainerSpec": {"Args": ["b", "a"]}}}
            {"TaskTemplate": {"ContainerSpec": {"Args": ["a", ""]}}}   | {"TaskTemplate": {"ContainerSpec": {"Args": ["a"]}}}
            """)
    void zeroAndFalseAreKeptWhereTheDefaultDiffers(String one, String other) throws IOException {
        assertThat(canonicalize(one)).isNotEqualTo(canonicalize(other));
    }
}
