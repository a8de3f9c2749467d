package io.panal.program;

import static io.panal.program.ToolClient.await;
import static io.panal.program.ToolClient.jsonObject;
import static io.panal.program.ToolClient.query;
import static io.panal.program.ToolClient.registryAuthHeader;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Replays the requests with which CapRover, Dokploy and Portainer are installed and deploy an app.
///
/// The requests have the fields, spelling and order that the tools use: CapRover and Dokploy of August 2026 with
/// dockerode 4, and Portainer of October 2024. A web server replaces each of the tools' images.
class ToolsTest {
    private static final String STUB_IMAGE = "127.0.0.1:5077/stand-in:1";

    private static final String IMAGE = """
            mkdir -p root/bin root/www && echo stand-in >root/www/index.html
            cp "$(command -v busybox)" root/bin/ && for name in sh httpd wget cat ls test; do ln -s busybox root/bin/$name; done
            tar -C root -c . | docker import -c 'CMD ["httpd", "-f", "-h", "/www"]' -c 'STOPSIGNAL KILL' - %s
            printf 'version: 0.1\\nstorage: {inmemory: {}}\\nhttp: {addr: "127.0.0.1:5077"}\\n' >registry.yml
            """.formatted(STUB_IMAGE);

    @TempDir
    private static Path place;

    private static DaemonProcess daemon;
    private static Process registry;
    private static ToolClient host;

    @BeforeAll
    static void start() throws Exception {
        daemon = new DaemonProcess(place, Map.of(), List.of(), List.of());
        assertThat(DaemonProcess.awaitCondition(() -> Files.exists(daemon.socket())))
                .isTrue();
        host = new ToolClient(daemon, place, "");
        host.shell(IMAGE);
        var serve = new ProcessBuilder("docker-registry", "serve", "registry.yml");
        serve.command().addAll(0, daemon.networkNamespacePrefix());
        registry = serve.directory(place.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        await(() -> fetchPage("5077/v2/"), "{}");
        host.shell("docker push %1$s; docker rmi %1$s".formatted(STUB_IMAGE));
    }

    @AfterEach
    void leave() {
        host.shell("docker swarm leave --force; for id in $(docker ps -aq); do docker rm -f $id || :; done");
    }

    @AfterAll
    static void stop() throws IOException {
        try {
            registry.destroyForcibly();
        } finally {
            daemon.closeWithContainers();
        }
    }

    private static String fetchPage(String portAndPath) {
        return host.shell("curl -s -m 10 http://127.0.0.1:%s || :".formatted(portAndPath));
    }

    /// Runs a script in a container through the exec API, as CapRover does, and returns the output.
    private static String execInContainer(String container, String script) {
        ObjectNode exec = jsonObject("{'AttachStdin': false, 'AttachStdout': true, 'AttachStderr': true, 'Tty': true}");
        exec.putArray("Cmd").add("sh").add("-c").add(script);
        String id = host.post("/containers/%s/exec".formatted(container), exec)
                .json()
                .path("Id")
                .asString();
        return host.post("/exec/%s/start".formatted(id), jsonObject("{'Detach': false, 'Tty': true}"))
                .text();
    }

    private static void pull(ToolClient tool) {
        assertThat(tool.postAsQueryAndBody(
                                "/images/create", jsonObject("{'fromImage': '127.0.0.1:5077/stand-in', 'tag': '1'}"))
                        .text())
                .contains("Digest: sha256:")
                .doesNotContain("errorDetail");
    }

    /// Writes a build context for an image that serves the build argument `WORD` over HTTP.
    private static void writeBuildContext() {
        host.shell("""
                mkdir -p app; printf 'FROM %s\\nARG WORD\\nRUN echo $WORD >/www/index.html\\n' >app/Dockerfile
                tar -C app -cf app.tar .
                """.formatted(STUB_IMAGE));
    }

    /// Creates a service like dockerode, which also sends the service's options as the registry credentials.
    private static void createService(ToolClient tool, ObjectNode service) {
        assertThat(tool.post("/services/create", service, registryAuthHeader(service))
                        .json()
                        .has("ID"))
                .isTrue();
    }

    private static ObjectNode capRoverService(String name, String node, String ports) {
        return jsonObject("""
                {'name': '%s', 'Labels': {'com.caprover.managed': 'true'},
                 'TaskTemplate': {
                   'ContainerSpec': {'Image': '%s'},
                   'Resources': {'Reservation': {'MemoryBytes': 104857600}},
                   'Placement': {'Constraints': ['node.id == %s']},
                   'LogDriver': {'Name': 'json-file', 'Options': {'max-size': '512m'}}},
                 'EndpointSpec': {'Ports': [%s]}}
                """.formatted(name, STUB_IMAGE, node, ports));
    }

    /// Updates a service like CapRover: sends back the inspected spec, with empty registry credentials and a label
    /// that forces a new task.
    private static void capRoverUpdate(ToolClient tool, String name, Consumer<ObjectNode> change) {
        JsonNode service = tool.get("/services/" + name).json();
        ObjectNode spec = (ObjectNode) service.path("Spec");
        spec.set("version", service.at("/Version/Index"));
        spec.withObject("/TaskTemplate/ContainerSpec/Labels").set("randomLabelForceUpdate", service.path("UpdatedAt"));
        change.accept(spec);
        String nobody =
                registryAuthHeader(jsonObject("{'username': '', 'password': '', 'serveraddress': 'docker.io/v1'}"));
        tool.postAsQueryAndBody("/services/%s/update".formatted(name), spec, nobody)
                .json();
    }

    /// Waits until a new task has replaced the container `previous`, and returns the new container's ID.
    private static String awaitReplacementContainer(ToolClient tool, String service, String previous)
            throws InterruptedException {
        await(() -> host.get("/containers/%s/json".formatted(previous)).body(), "\"Status\":\"exited\"");
        return tool.awaitContainer(service);
    }

    @Test
    void capRoverInstallsItselfAndDeploysAnAppThatItBuilds() throws Exception {
        var tool = new ToolClient(daemon, place, "/v1.44");
        assertThat(tool.get("/version").json().path("ApiVersion").asString()).isGreaterThanOrEqualTo("1.44");
        assertThat(tool.get("/info").json().path("MemTotal").asLong()).isPositive();
        pull(tool);
        tool.post(
                        "/swarm/init",
                        jsonObject(
                                "{'ListenAddr': '0.0.0.0:2377', 'AdvertiseAddr': '127.0.0.1:2377', 'ForceNewCluster': false}"))
                .json();
        JsonNode leader = tool.get("/nodes").json().get(0);
        assertThat(leader.at("/ManagerStatus/Leader").asBoolean()).isTrue();
        String node = leader.path("ID").asString();
        ObjectNode captain = capRoverService(
                "captain-captain",
                node,
                "{'Protocol': 'tcp', 'TargetPort': 80, 'PublishedPort': 3000, 'PublishMode': 'host'}");
        captain.withArray("/TaskTemplate/ContainerSpec/Mounts")
                .add(jsonObject(
                        "{'Source': '%s', 'Target': '/var/run/docker.sock', 'Type': 'bind', 'ReadOnly': false, 'Consistency': 'default'}"
                                .formatted(daemon.socket())));
        createService(tool, captain);
        String first = tool.awaitContainer("captain-captain");
        await(() -> fetchPage("3000"), "stand-in");

        assertThat(tool.get("/networks/captain-overlay-network").status()).isEqualTo(404);
        ObjectNode overlay = jsonObject(
                "{'Name': 'captain-overlay-network', 'CheckDuplicate': true, 'Driver': 'overlay', 'Attachable': true}");
        String network = tool.postAsQueryAndBody("/networks/create", overlay)
                .json()
                .path("Id")
                .asString();
        tool.postAsQueryAndBody(
                        "/secrets/create", jsonObject("{'Name': 'captain-salt', 'Labels': {}, 'Data': 'c2FsdHk='}"))
                .json();
        String salt = tool.get("/secrets?name=captain-salt").json().at("/0/ID").asString();
        capRoverUpdate(tool, "captain-captain", spec -> {
            spec.withArray("/TaskTemplate/Networks").addObject().put("Target", network);
            spec.withArray("/TaskTemplate/ContainerSpec/Secrets").add(jsonObject("""
                    {'File': {'Name': 'captain-salt', 'UID': '0', 'GID': '0', 'Mode': 292},
                     'SecretID': '%s', 'SecretName': 'captain-salt'}
                    """.formatted(salt)));
        });
        String installed = awaitReplacementContainer(tool, "captain-captain", first);
        assertThat(execInContainer(installed, "test -S /var/run/docker.sock && cat /run/secrets/captain-salt"))
                .isEqualTo("salty");

        ObjectNode app = capRoverService("shop", node, "");
        app.withObject("/TaskTemplate").remove("Resources");
        createService(tool, app);
        String placeholder = tool.awaitContainer("shop");
        writeBuildContext();
        String build = "/build"
                + query(jsonObject("{'t': 'img-captain-shop', 'buildargs': {'WORD': 'built'}, 'version': '2'}"));
        assertThat(tool.postArchive(build, place.resolve("app.tar")).text()).doesNotContain("errorDetail");
        tool.postAsQueryAndBody("/images/img-captain-shop/tag", jsonObject("{'tag': '1', 'repo': 'img-captain-shop'}"))
                .json();
        capRoverUpdate(tool, "shop", spec -> {
            spec.withObject("/TaskTemplate/ContainerSpec").put("Image", "img-captain-shop:1");
            spec.withArray("/TaskTemplate/Networks")
                    .add(jsonObject("{'Target': 'captain-overlay-network', 'Aliases': ['srv-captain--shop']}"));
            spec.withArray("/EndpointSpec/Ports");
            spec.withObject("/UpdateConfig").put("Order", "start-first");
        });
        awaitReplacementContainer(tool, "shop", placeholder);
        await(() -> execInContainer(installed, "wget -qO - http://srv-captain--shop/"), "built");
        tool.post("/containers/prune", jsonObject("{}")).json();
        assertThat(tool.get("/containers/%s/json".formatted(placeholder)).status())
                .isEqualTo(404);
        tool.get("/services/shop/logs?tail=500&follow=false&timestamps=true&stdout=true&stderr=true")
                .text();
    }

    /// Builds and deploys the app like Dokploy, which resends the whole spec with the same image tag. Dokploy
    /// repeats the spec in the query string or as the registry credentials.
    private static void dokployDeploy(ToolClient tool, String word) {
        host.shell("docker build -q -t blog -f app/Dockerfile --build-arg WORD=%s app".formatted(word));
        ObjectNode spec = jsonObject("""
                {'Name': 'blog',
                 'TaskTemplate': {
                   'ContainerSpec': {'Image': 'blog:latest', 'Env': ['LONG=%s'], 'Mounts': [],
                                     'HealthCheck': {'Test': ['CMD', 'ls'], 'Interval': 200000000, 'Timeout': 60000000000}},
                   'Networks': [{'Target': 'dokploy-network'}], 'Placement': {'Constraints': []},
                   'Resources': {'Limits': {}, 'Reservations': {}}},
                 'Mode': {'Replicated': {'Replicas': 1}},
                 'RollbackConfig': {'Parallelism': 1, 'Order': 'start-first'},
                 'EndpointSpec': {'Ports': []},
                 'UpdateConfig': {'Parallelism': 1, 'Order': 'start-first', 'FailureAction': 'rollback'}}
                """.formatted("x".repeat(60_000)));
        ToolClient.Response present = tool.get("/services/blog");
        if (present.status() == 404) {
            createService(tool, spec);
            return;
        }
        spec.set("version", present.json().at("/Version/Index"));
        spec.withObject("/TaskTemplate")
                .put(
                        "ForceUpdate",
                        present.json().at("/Spec/TaskTemplate/ForceUpdate").asInt() + 1);
        assertThat(tool.postAsQueryAndBody("/services/blog/update", spec)
                        .json()
                        .path("Warnings")
                        .toString())
                .doesNotContain("version is ignored");
    }

    @Test
    void dokployInstallsItselfAndDeploysEachBuildOfOneTag() throws Exception {
        ToolClient tool = host;
        assertThat(tool.get("/swarm").status()).isEqualTo(503);
        tool.post("/swarm/init", jsonObject("{'AdvertiseAddr': '127.0.0.1', 'ListenAddr': '0.0.0.0'}"))
                .json();
        tool.postAsQueryAndBody(
                        "/networks/create",
                        jsonObject("{'Attachable': true, 'Name': 'dokploy-network', 'Driver': 'overlay'}"))
                .json();
        pull(tool);
        createService(tool, jsonObject("""
                {'Name': 'dokploy-postgres',
                 'TaskTemplate': {
                   'ContainerSpec': {'Image': '%s', 'Env': ['POSTGRES_USER=dokploy'],
                                     'Mounts': [{'Type': 'volume', 'Source': 'dokploy-postgres', 'Target': '/data'}]},
                   'Networks': [{'Target': 'dokploy-network'}], 'Placement': {'Constraints': ['node.role==manager']}},
                 'Mode': {'Replicated': {'Replicas': 1}}}
                """.formatted(STUB_IMAGE)));
        tool.postAsQueryAndBody("/containers/create", jsonObject("""
                {'name': 'dokploy-traefik', 'Image': '%s',
                 'NetworkingConfig': {'EndpointsConfig': {'dokploy-network': {}}},
                 'ExposedPorts': {'80/tcp': {}, '443/udp': {}},
                 'HostConfig': {'RestartPolicy': {'Name': 'always'}, 'Binds': ['%s:/var/run/docker.sock'],
                                'PortBindings': {'80/tcp': [{'HostPort': '80'}], '443/udp': [{'HostPort': '443'}]}}}
                """.formatted(STUB_IMAGE, daemon.socket())))
                .json();
        tool.post("/containers/dokploy-traefik/start", jsonObject("{}")).json();
        await(() -> fetchPage("80"), "stand-in");
        await(() -> execInContainer("dokploy-traefik", "wget -qO - http://dokploy-postgres/"), "stand-in");

        writeBuildContext();
        for (String word : List.of("first", "second")) {
            dokployDeploy(tool, word);
            await(() -> execInContainer("dokploy-traefik", "wget -qO - http://blog/"), word);
        }

        assertThat(tool.get("/services/blog")
                        .json()
                        .at("/Spec/TaskTemplate/ContainerSpec/Image")
                        .asString())
                .isEqualTo("blog:latest");
        assertThat(tool.get("/tasks").text()).doesNotContain("ImageDigest");
        // The tag still means the second build.
        host.shell("docker service rollback --detach blog");
        await(() -> execInContainer("dokploy-traefik", "wget -qO - http://blog/"), "first");
    }

    @Test
    void portainerInstallsItsAgentAndDeploysAServiceFromItsFormAndAStack() throws Exception {
        host.shell("""
                docker swarm init --advertise-addr 127.0.0.1
                docker network create --driver overlay portainer_agent_network
                docker service create --detach --name portainer_agent --network portainer_agent_network -p 9001:80/tcp \\
                    --mode global --constraint 'node.platform.os == linux' \\
                    --mount type=bind,src=/%s,dst=/var/run/docker.sock --mount type=bind,src=//,dst=/host %s
                """.formatted(daemon.socket(), STUB_IMAGE));
        var tool = new ToolClient(daemon, place, "/v1.45");
        String agent = tool.awaitContainer("portainer_agent");
        await(() -> fetchPage("9001"), "stand-in");
        await(
                () -> execInContainer(
                        agent,
                        "test -S /var/run/docker.sock -a -d /host/etc && wget -qO - http://tasks.portainer_agent/"),
                "stand-in");
        assertThat(tool.get("/info").json().at("/Swarm/ControlAvailable").asBoolean())
                .isTrue();
        for (String list : List.of("/nodes", "/services", "/containers/json?all=1", "/images/json", "/networks")) {
            assertThat(tool.get(list).json()).as(list).isNotEmpty();
        }

        // The form names networks beside the template, and sends a volume's empty settings as null.
        tool.post("/services/create", jsonObject("""
                {'Name': 'form',
                 'TaskTemplate': {
                   'ContainerSpec': {
                     'Image': '%s', 'Env': [], 'Labels': {}, 'Configs': [], 'Secrets': [], 'Hosts': ['192.0.2.7 db'],
                     'Mounts': [{'Target': '/data', 'Source': 'form', 'Type': 'volume', 'ReadOnly': false,
                                 'VolumeOptions': {'Labels': null, 'DriverConfig': {'Name': 'local', 'Options': null}}}]},
                   'Placement': {'Constraints': [], 'Preferences': []}, 'Resources': {'Limits': {}, 'Reservations': {}},
                   'RestartPolicy': {'Condition': 'any', 'Delay': 5000000000, 'MaxAttempts': 0, 'Window': 0}},
                 'Mode': {'Replicated': {'Replicas': 1}}, 'Labels': {},
                 'EndpointSpec': {'Ports': [{'Protocol': 'tcp', 'PublishMode': 'ingress', 'TargetPort': 80, 'PublishedPort': 8080}]},
                 'Networks': [{'Target': 'portainer_agent_network'}],
                 'UpdateConfig': {'Parallelism': 1, 'Delay': 0, 'FailureAction': 'pause', 'Order': 'stop-first'}}
                """.formatted(STUB_IMAGE)), registryAuthHeader(jsonObject("{}")))
                .json();
        String first = tool.awaitContainer("form");
        await(() -> fetchPage("8080"), "stand-in");
        await(() -> execInContainer(agent, "wget -qO - http://form/"), "stand-in");
        execInContainer(first, "echo kept >/data/file");

        // Portainer's webhook sends back the spec with Docker's defaults, and with the digest that the Go client
        // has resolved.
        JsonNode service = tool.get("/services/form?insertDefaults=true").json();
        ObjectNode spec = (ObjectNode) service.path("Spec");
        JsonNode found = tool.get("/distribution/%s/json".formatted(STUB_IMAGE)).json();
        spec.withObject("/TaskTemplate").put("ForceUpdate", 1);
        spec.withObject("/TaskTemplate/ContainerSpec")
                .put("Image", STUB_IMAGE + "@" + found.at("/Descriptor/digest").asString());
        tool.post(
                        "/services/%s/update?version=%s"
                                .formatted(service.path("ID").asString(), service.at("/Version/Index")),
                        spec)
                .json();
        assertThat(execInContainer(awaitReplacementContainer(tool, "form", first), "cat /data/file /etc/hosts"))
                .contains("kept", "192.0.2.7");

        Files.writeString(place.resolve("stack.yml"), "services: {web: {image: '%s'}}".formatted(STUB_IMAGE));
        host.shell("docker stack deploy --with-registry-auth --resolve-image=never --compose-file stack.yml shop");
        String task = tool.awaitContainer("shop_web");
        host.shell("docker stack deploy --prune --with-registry-auth --compose-file stack.yml shop");
        assertThat(tool.get("/services/shop_web").text()).contains(STUB_IMAGE + "@sha256:");
        assertThat(tool.awaitContainer("shop_web"))
                .as("the digest of what a task runs does not replace it")
                .isEqualTo(task);
    }

    @Test
    void aServicesLogShowsTheDetailsThatItsOptionsChoose() throws Exception {
        host.shell("""
                docker swarm init --advertise-addr 127.0.0.1
                docker service create -d --name detailed -e asdf=test1 -e B1=2 -e hidden=3 --container-label team=a \\
                  --container-label zone=b --log-driver json-file --log-opt env=asdf --log-opt env-regex=^B \\
                  --log-opt labels=team --log-opt labels-regex=^zo --log-opt tag=web %s sh -c 'echo LogLine; httpd -f'
                """.formatted(STUB_IMAGE));

        await(
                () -> host.shell("docker service logs --details detailed"),
                "| B1=2,asdf=test1,tag=web,team=a,zone=b LogLine");
        assertThat(host.shell("docker service logs --raw --details detailed"))
                .startsWith("B1=2,asdf=test1,com.docker.swarm.node.id=");
    }

    /// Sends the swarm init request of Ansible's `docker_swarm` with `signing_ca_cert` and `signing_ca_key`.
    ///
    /// @param certificate the name of the certificate file, or empty
    /// @param key the name of the key file, or empty
    private static ToolClient.Response initWith(String certificate, String key, boolean isForced) {
        ObjectNode init = jsonObject("{'AdvertiseAddr': '127.0.0.1', 'ListenAddr': '0.0.0.0:2377'}");
        init.put("ForceNewCluster", isForced)
                .withObject("/Spec/CAConfig")
                .put("SigningCACert", host.shell("cat /dev/null " + certificate))
                .put("SigningCAKey", host.shell("cat /dev/null " + key));
        return host.post("/swarm/init", init);
    }

    @Test
    void ansibleCreatesASwarmWithACustomCa() {
        host.shell("""
                root() { name=$1; shift; openssl req -x509 -nodes -subj /CN=own -keyout $name.key -out $name.pem "$@" 2>&1; }
                curve='-newkey ec -pkeyopt ec_paramgen_curve:P-256'
                root own $curve; root other $curve; root weak -newkey rsa:1024
                root leaf $curve -addext basicConstraints=critical,CA:FALSE
                """);
        for (String row : List.of(
                "own.pem,other.key,does not belong",
                "own.pem,,needs its key",
                ",own.key,must also be provided",
                "own.key,own.pem,cannot be used",
                "weak.pem,weak.key,weak",
                "leaf.pem,leaf.key,not a CA")) {
            String[] parts = row.split(",", -1);
            ToolClient.Response refused = initWith(parts[0], parts[1], false);
            assertThat(refused.status()).as(row).isEqualTo(400);
            assertThat(refused.body()).contains(parts[2]);
            assertThat(host.get("/info").json().at("/Swarm/LocalNodeState").asString())
                    .isEqualTo("inactive");
        }

        initWith("own.pem", "own.key", false).json();

        assertThat(host.get("/swarm").json().at("/TLSInfo/TrustRoot").asString().strip())
                .isEqualTo(host.shell("cat own.pem").strip());
        assertThat(host.shell(
                        "openssl s_client -connect 127.0.0.1:2377 </dev/null 2>&1 | openssl verify -CAfile own.pem"))
                .contains("OK");
        assertThat(host.get("/swarm").body() + host.get("/info").body()).doesNotContain("PRIVATE", "SigningCAKey");
        assertThat(initWith("other.pem", "other.key", true).body()).contains("keeps the swarm's CA");
    }
}
