package io.panal.images.client;

import io.panal.images.client.RegistrySession.Call;
import io.panal.images.outside.OutboundSettings;
import io.panal.images.reference.Reference;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The client for all registries. Create one for each program, because it keeps connections and its knowledge about
/// each host.
///
/// It is thread-safe. Each call blocks and can be interrupted.
public final class RegistryClient implements AutoCloseable {
    private final RegistryTransport transport;
    private final String userAgent;
    private volatile List<String> mirrors;
    private volatile OwnRegistry swarmRegistry = (_, _) -> Optional.empty();

    /// Uses this process's proxies and authorities.
    ///
    /// @param agent the `User-Agent`, such as `panal/0.1.0`
    public RegistryClient(String agent) {
        this(agent, List.of(), List.of(), OutboundSettings.ofProcess());
    }

    /// @param insecure hosts, with their port if they have one, and address ranges such as `10.0.0.0/8`, which need
    /// no valid certificate and may use plain HTTP
    /// @param mirrors the mirrors of the default registry, such as `http://10.0.0.1:5000`; a mirror with http
    ///     needs no certificate
    public RegistryClient(String agent, List<String> insecure, List<String> mirrors, OutboundSettings outside) {
        this.userAgent = agent;
        this.mirrors = hosts(mirrors);
        this.transport = new RegistryTransport(collectInsecureRegistries(insecure, mirrors), outside);
    }

    /// Replaces insecure registries and mirrors. Running downloads continue.
    public void reconfigure(List<String> insecure, List<String> mirrorUrls) {
        transport.setInsecureRegistries(collectInsecureRegistries(insecure, mirrorUrls));
        mirrors = hosts(mirrorUrls);
    }

    /// Introduces this program's own registry.
    public void setOwnRegistry(OwnRegistry registry) {
        swarmRegistry = registry;
    }

    /// The credentials for a push: a permit if it goes to this program's own registry, otherwise the user's.
    public RegistryCredentials credentials(String host, OwnRegistry.Push push, RegistryCredentials userCredentials)
            throws IOException {
        return swarmRegistry
                .permit(host, push)
                .<RegistryCredentials>map(RegistryCredentials.RegistryToken::new)
                .orElse(userCredentials);
    }

    private static List<String> hosts(List<String> mirrors) {
        return mirrors.stream().map(RegistryClient::host).toList();
    }

    private static InsecureRegistries collectInsecureRegistries(List<String> insecure, List<String> mirrors) {
        List<String> unchecked = new ArrayList<>(insecure);
        mirrors.stream()
                .filter(url -> url.startsWith("http://"))
                .map(RegistryClient::host)
                .forEach(unchecked::add);
        return new InsecureRegistries(unchecked);
    }

    private static String host(String url) {
        return URI.create(url).getAuthority();
    }

    /// The same repository in each mirror of its registry, in the order of preference; empty without mirrors.
    public List<Repository> mirrors(Reference name) throws IOException {
        List<Repository> found = new ArrayList<>();
        if (name.domain().equals(Reference.DEFAULT_DOMAIN)) {
            for (String host : mirrors) {
                Reference there = new Reference(host, name.path(), Optional.empty(), Optional.empty());
                found.add(repository(there, RegistryCredentials.anonymous(), Access.PULL)
                        .asMirror());
            }
        }
        return found;
    }

    /// A repository with a login.
    ///
    /// @throws RegistryException with docker's message if nobody answers there
    public Repository repository(Reference name, RegistryCredentials credentials, Access access) throws IOException {
        return new Repository(
                session(name.registryHost(), credentials, List.of(access.scope(name.path()))), name.withoutTagOrDigest());
    }

    /// A repository for pushing, which can mount blobs from another repository of the same registry.
    public Repository repository(Reference name, Reference mountedFrom, RegistryCredentials credentials)
            throws IOException {
        String push = Access.PUSH.scope(name.path());
        List<String> scopes = name.path().equals(mountedFrom.path())
                ? List.of(push)
                : List.of(push, Access.PULL.scope(mountedFrom.path()));
        return new Repository(session(name.registryHost(), credentials, scopes), name.withoutTagOrDigest());
    }

    /// Checks whether a registry exists and accepts the login, as `docker login` does.
    ///
    /// @param host the host, with its port if it has one
    public void ping(String host, RegistryCredentials credentials) throws IOException {
        RegistryEndpoint endpoint = transport.endpoint(host);
        try {
            RegistrySession.expect(session(host, credentials, List.of()).send(new Call("GET", "/v2/")), 200)
                    .body()
                    .close();
        } catch (RegistryException failure) {
            String requestDescription = RegistryTransport.describeRequest(HttpRequest.newBuilder(endpoint.resolve("/v2/"))
                    .method("GET", BodyPublishers.noBody())
                    .build());
            throw failure.withRequestPrefix(requestDescription);
        }
    }

    /// The names of all repositories, if the registry lists them.
    public List<String> catalog(String host, RegistryCredentials credentials) throws IOException {
        return ResultPages.fetchAll(
                session(host, credentials, List.of("registry:catalog:*")), "/v2/_catalog?n=1000", "repositories");
    }

    private RegistrySession session(String host, RegistryCredentials credentials, List<String> scopes)
            throws IOException {
        swarmRegistry.check(host);
        RegistryEndpoint endpoint = transport.endpoint(host);
        RegistryCredentials login = credentials;
        if (credentials instanceof RegistryCredentials.Confined confined) {
            login = confined.login();
            endpoint = new RegistryEndpoint(endpoint.base(), endpoint.isChecked(), true);
        }
        return new RegistrySession(transport, endpoint, new ScopeLogin(transport, endpoint, login, scopes), userAgent);
    }

    /// Ends all requests.
    @Override
    public void close() {
        transport.close();
    }
}
