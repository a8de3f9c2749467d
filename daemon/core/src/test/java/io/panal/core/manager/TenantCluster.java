package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Deployment;
import io.panal.api.model.User;
import io.panal.api.request.Query;
import io.panal.core.engine.ApiRequest;
import io.panal.core.engine.ApiResult;
import io.panal.core.engine.ClusterApi;
import io.panal.core.engine.FakeKeys;
import io.panal.core.engine.SwarmStanding;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import java.util.Optional;

/// A [FakeCluster] whose leader receives Engine API requests from an administrator and from deployers. JSON bodies
/// are written with single quotes.
final class TenantCluster {
    static final String ADMIN = "root";

    final FakeCluster cluster = FakeCluster.of(0);
    private int ids;

    /// Passes an HTTP request to the [ClusterApi], and returns the result without submitting any command.
    ///
    /// @param request the method, the path and the query, such as `POST /services/create?deployment=1`
    ApiResult handle(String request, String body) {
        String[] parts = request.split("[ ?]", 3);
        return new ClusterApi(() -> "id" + ++ids, new FakeKeys())
                .handle(
                        new ApiRequest(
                                parts[0],
                                parts[1],
                                Query.parse(parts.length > 2 ? parts[2] : ""),
                                body.replace('\'', '"'),
                                ""),
                        cluster.view,
                        new SwarmStanding.Manager(FakeCluster.MANAGER, Optional.of(FakeCluster.MANAGER)));
    }

    Command command(String request, String body) {
        ApiResult result = handle(request, body);
        assertThat(result).isInstanceOf(ApiResult.Submit.class);
        return ((ApiResult.Submit) result).command();
    }

    Response send(String user, Command command) {
        if (user.equals(ADMIN)) {
            return cluster.submit(command);
        }
        Command signed = command instanceof Command.CreateService create
                ? create.withDeployment(create.deployment().orElseThrow().withAuthor(new Deployment.Author(user, true)))
                : command;
        return cluster.submit(new Command.OfUser(user(user).id(), signed));
    }

    Response.Done assertAccepted(String user, Command command) {
        Response response = send(user, command);
        assertThat(response).isInstanceOf(Response.Done.class);
        return (Response.Done) response;
    }

    void assertDenied(String user, Command command, String reason) {
        assertThat(send(user, command))
                .isInstanceOfSatisfying(
                        Response.Denied.class,
                        denied -> assertThat(denied.why()).contains(reason));
    }

    User user(String name) {
        return cluster.view.userNamed(name).orElseThrow();
    }

    /// Creates or replaces a deployer that may deploy `stack`.
    ///
    /// @param grants the JSON members of the user's `Grants` object
    Response.Done putUser(String name, String stack, String grants) {
        String action = cluster.view
                .userNamed(name)
                .map(user -> "update?version=" + user.meta().version().index())
                .orElse("create");
        return assertAccepted(
                ADMIN,
                command(
                        "POST /panal/users/%s/%s".formatted(name, action),
                        "{'Rights':{'Deploy':['%s'],'Tasks':10,'Grants':{%s}},'Key':{'Fingerprint':'%064x','ExpiresAt':'2999-01-01T00:00:00Z'}}"
                                .formatted(stack, grants, name.hashCode())));
    }

    /// Returns the JSON members `Name` and `Labels` for an object that belongs to a stack.
    ///
    /// @param name the stack, a slash and the object's full name
    /// @param labels the additional labels, each preceded by a comma
    static String nameAndLabelsJson(String name, String labels) {
        String[] parts = name.split("/", 2);
        return "'Name':'%s','Labels':{'%s':'%s'%s}".formatted(parts[1], Deployment.STACK, parts[0], labels);
    }

    /// Returns the JSON spec of a service in a stack.
    ///
    /// @param name the stack, a slash and the service's full name
    /// @param container the additional members of the container spec, each preceded by a comma
    static String spec(String name, String labels, String container) {
        return "{%s,'TaskTemplate':{'ContainerSpec':{'Image':'web'%s}}}"
                .formatted(nameAndLabelsJson(name, labels), container);
    }

    static String fileReferenceJson(String kind, String id, String name) {
        return ",'%1$ss':[{'%1$sID':'%2$s','%1$sName':'%3$s','File':{'Name':'a','UID':'0','GID':'0','Mode':292}}]"
                .formatted(kind, id, name);
    }

    /// Returns the command that creates a service as part of a new stack release.
    Command createCommand(String spec) {
        return command("POST /services/create?deployment=run" + ++ids, spec);
    }

    Command updateCommand(String name, String query, String spec) {
        long version =
                cluster.view.serviceNamed(name).orElseThrow().meta().version().index();
        return command(
                "POST /services/%s/update?deployment=run%d&version=%d%s".formatted(name, ++ids, version, query), spec);
    }

    Command removeCommand(String path) {
        return command("DELETE " + path, "");
    }

    Command rollbackToFirstRelease(String stack) {
        return new Command.RollBackStack(stack, 1, Deployment.ofId("run" + ++ids));
    }
}
