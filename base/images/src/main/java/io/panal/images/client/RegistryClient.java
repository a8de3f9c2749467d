package io.panal.images.client;

import io.panal.api.reason.PullText;
import io.panal.api.text.StackImageNames;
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

/// Gives access to the repositories of any OCI registry. Use a single instance in each process, because the client
/// caches connections and the way to reach each host.
///
/// Thread-safe. Each call blocks and can be interrupted.
public final class RegistryClient implements AutoCloseable {
    /// Sends the HTTP requests to all registries, and caches how to reach each host.
    private final RegistryTransport transport;
    private final ManifestCache manifests = new ManifestCache();
    /// The `User-Agent` header of requests to registries.
    private final String userAgent;
    /// The hosts and ports of Docker Hub's mirrors, in order of preference.
    private volatile List<String> mirrors;
    /// Issues push tokens for the swarm's built-in registry; by default, no host counts as that registry.
    private volatile OwnRegistry swarmRegistry = (_, _) -> Optional.empty();

    /// Creates a client that uses this process's HTTP proxies and trusted CAs, without mirrors or configured
    /// insecure registries.
    ///
    /// @param agent the `User-Agent`, such as `panal/0.1.0`
    public RegistryClient(String agent) {
        this(agent, List.of(), List.of(), OutboundSettings.ofProcess());
    }

    /// Creates a client with the daemon's registry settings.
    ///
    /// @param insecure the registries that need no valid certificate and may use plain HTTP: hosts with an
    ///     optional port, and address ranges such as `10.0.0.0/8`
    /// @param mirrors the mirrors of the default registry, such as `http://10.0.0.1:5000`; a mirror with `http`
    ///     needs no certificate
    /// @param outside the proxies, CAs and client certificates for outgoing connections
    public RegistryClient(String agent, List<String> insecure, List<String> mirrors, OutboundSettings outside) {
        this.userAgent = agent;
        this.mirrors = hosts(mirrors);
        this.transport = new RegistryTransport(collectInsecureRegistries(insecure, mirrors), outside);
    }

    /// Replaces the lists of insecure registries and mirrors. Running downloads continue.
    public void reconfigure(List<String> insecure, List<String> mirrorUrls) {
        transport.setInsecureRegistries(collectInsecureRegistries(insecure, mirrorUrls));
        mirrors = hosts(mirrorUrls);
    }

    /// Registers Panal's built-in registry, which is consulted before each registry session and issues tokens for
    /// pushes.
    public void setOwnRegistry(OwnRegistry registry) {
        swarmRegistry = registry;
    }

    /// Returns the credentials for a push: a newly issued token if `host` is Panal's built-in registry, otherwise
    /// the user's credentials.
    public RegistryCredentials credentials(String host, OwnRegistry.Push push, RegistryCredentials userCredentials)
            throws IOException {
        return swarmRegistry
                .permit(host, push)
                .<RegistryCredentials>map(RegistryCredentials.RegistryToken::new)
                .orElse(userCredentials);
    }

    /// Returns the host and port of each mirror URL.
    private static List<String> hosts(List<String> mirrors) {
        return mirrors.stream().map(RegistryClient::host).toList();
    }

    /// Combines the configured insecure registries with the mirrors that use plain HTTP.
    private static InsecureRegistries collectInsecureRegistries(List<String> insecure, List<String> mirrors) {
        List<String> unchecked = new ArrayList<>(insecure);
        mirrors.stream()
                .filter(url -> url.startsWith("http://"))
                .map(RegistryClient::host)
                .forEach(unchecked::add);
        return new InsecureRegistries(unchecked);
    }

    /// Returns the host and optional port of a URL.
    private static String host(String url) {
        return URI.create(url).getAuthority();
    }

    /// Returns the hosts of the mirrors for an image, in order of preference; empty for an image outside the
    /// default registry.
    public List<String> mirrorsOf(Reference name) {
        return name.domain().equals(Reference.DEFAULT_DOMAIN) ? mirrors : List.of();
    }

    /// Opens an image's repository in a mirror, without credentials.
    ///
    /// @throws RegistryException if the mirror is unreachable
    public Repository mirror(String host, Reference name) throws IOException {
        Reference there = new Reference(host, name.path(), Optional.empty(), Optional.empty());
        return repository(there, RegistryCredentials.anonymous(), Access.PULL).asMirror();
    }

    /// Opens a repository for the requested kind of access.
    ///
    /// @throws RegistryException with docker's message if the registry is unreachable
    public Repository repository(Reference name, RegistryCredentials credentials, Access access) throws IOException {
        if (name.domain().equals(StackImageNames.DOMAIN)) {
            throw RegistryException.missing(PullText.IMAGE_OF_A_BUILD.format());
        }
        return new Repository(
                session(name.registryHost(), credentials, List.of(access.scope(name.path()))),
                name.withoutTagOrDigest(),
                manifests);
    }

    /// Opens a repository for pushing, with permission to mount blobs from `mountedFrom`, another repository of
    /// the same registry.
    public Repository repository(Reference name, Reference mountedFrom, RegistryCredentials credentials)
            throws IOException {
        String push = Access.PUSH.scope(name.path());
        List<String> scopes = name.path().equals(mountedFrom.path())
                ? List.of(push)
                : List.of(push, Access.PULL.scope(mountedFrom.path()));
        return new Repository(session(name.registryHost(), credentials, scopes), name.withoutTagOrDigest(), manifests);
    }

    /// Verifies that a registry is reachable and accepts the credentials, as `docker login` does.
    ///
    /// @param host the host, with an optional port
    /// @throws RegistryException if the registry is unreachable or rejects the credentials
    public void ping(String host, RegistryCredentials credentials) throws IOException {
        RegistryEndpoint endpoint = transport.endpoint(host);
        try {
            RegistrySession.expect(session(host, credentials, List.of()).send(new Call("GET", "/v2/")), 200)
                    .body()
                    .close();
        } catch (RegistryException failure) {
            String requestDescription =
                    RegistryTransport.describeRequest(HttpRequest.newBuilder(endpoint.resolve("/v2/"))
                            .method("GET", BodyPublishers.noBody())
                            .build());
            throw failure.withRequestPrefix(requestDescription);
        }
    }

    /// Returns the names of all repositories of a registry, which must support `/v2/_catalog`.
    public List<String> catalog(String host, RegistryCredentials credentials) throws IOException {
        return ResultPages.fetchAll(
                session(host, credentials, List.of("registry:catalog:*")), "/v2/_catalog?n=1000", "repositories");
    }

    /// Opens a session with a registry, which authenticates with the credentials for these token scopes.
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

    /// Closes the client, and aborts all requests in progress.
    @Override
    public void close() {
        transport.close();
    }
}
