package io.panal.cli.dashboard;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.model.IdentityProvider;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.Session;
import io.panal.cli.user.UserCommands;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.DashboardView;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Reads the OIDC options of `panal dashboard serve`, and prints the stored ones.
final class OidcOptions {
    /// The option definitions and their help.
    static final String DEFINITIONS = """
            --oidc-client-id string   The dashboard's client ID; its redirect URI is https://NAME/sign-in/oidc
            --oidc-client-secret-file string   File with the client's secret, or - for stdin
            --oidc-groups-claim string   Claim with an account's groups (default groups; at Google email)
            --oidc-ignore-auth-time   Count each sign-in as recent, for a provider that ignores max_age
            --oidc-issuer string   URL of the OIDC provider whose accounts may sign in; "" removes it with its users
            --oidc-readmit list   Let the account of a removed user sign in again
            --oidc-role list   GROUP:admin, GROUP:view=STACK, or 'GROUP:deploy=STACK names=HOST ...'; replaces all roles
            --oidc-scopes list   Scopes to request besides openid (default profile, and groups if the provider has it)
            """;

    private static final int SECRET_BYTES_MAX = 4096;

    private OidcOptions() {}

    /// Returns the request's object `Oidc`, with only the options that the command line has.
    static Map<String, Object> read(Arguments arguments, Session session) throws CommandFailure {
        Map<String, Object> options = new HashMap<>();
        for (var field : Map.of("oidc-issuer", "Issuer", "oidc-client-id", "Client", "oidc-groups-claim", "GroupsClaim")
                .entrySet()) {
            if (arguments.has(field.getKey())) {
                options.put(field.getValue(), arguments.text(field.getKey()));
            }
        }
        for (var field :
                Map.of("oidc-scopes", "Scopes", "oidc-readmit", "Readmit").entrySet()) {
            if (arguments.has(field.getKey())) {
                String words = String.join(",", arguments.all(field.getKey()));
                options.put(
                        field.getValue(),
                        Stream.of(words.split("[,\\s]", -1))
                                .filter(word -> !word.isEmpty())
                                .toList());
            }
        }
        if (arguments.has("oidc-client-secret-file")) {
            options.put("Secret", readSecret(arguments.text("oidc-client-secret-file"), session));
        }
        if (arguments.has("oidc-ignore-auth-time")) {
            options.put("IgnoresAuthTime", arguments.isOn("oidc-ignore-auth-time"));
        }
        if (arguments.has("oidc-role")) {
            options.put("Roles", readRoles(arguments));
        }
        // A script's unset variable must not remove the provider.
        if ("".equals(options.get("Issuer")) && options.size() > 1) {
            throw CommandFailure.because(
                    "an empty --oidc-issuer removes the provider: write its URL, or leave out the other OIDC options");
        }
        return options;
    }

    /// Reads the secret. An error does not quote the file's name, which may be the secret by mistake.
    private static String readSecret(String file, Session session) throws CommandFailure {
        try (InputStream in = file.equals("-") ? session.in() : Files.newInputStream(Path.of(file))) {
            byte[] bytes = in.readNBytes(SECRET_BYTES_MAX + 1);
            if (bytes.length > SECRET_BYTES_MAX) {
                throw CommandFailure.because(
                        "the client's secret has more than %d bytes: check the file".formatted(SECRET_BYTES_MAX));
            }
            return new String(bytes, UTF_8).strip();
        } catch (IOException _) {
            throw CommandFailure.because(
                    "cannot read the file of --oidc-client-secret-file: check its name and permissions");
        }
    }

    private static List<Map<String, Object>> readRoles(Arguments arguments) throws CommandFailure {
        List<Map<String, Object>> roles = new ArrayList<>();
        for (String text : arguments.all("oidc-role")) {
            // A group's name may have colons, and rights have none.
            int colon = text.lastIndexOf(':');
            Optional<JsonObject> rights =
                    colon < 1 ? Optional.empty() : UserCommands.parseRights(text.substring(colon + 1));
            if (rights.isEmpty()) {
                throw arguments.invalid(
                        "oidc-role",
                        text,
                        "write GROUP:RIGHTS with the options of `panal user add`, such as ops:admin or 'shop:deploy=shop max-memory=2G'");
            }
            roles.add(Map.of(
                    "Group", text.substring(0, colon), "Rights", rights.get().map()));
        }
        return roles;
    }

    /// Prints the provider, the redirect URI and the roles of a dashboard's status, if it has a provider.
    static void print(DashboardView status, Session session) {
        if (status.oidc().issuer().isEmpty()) {
            return;
        }
        session.out()
                .printf(
                        "Provider:     %s (client %s, scopes %s, claim %s%s)%n",
                        status.oidc().issuer(),
                        status.oidc().clientId(),
                        String.join(",", status.oidc().scopes()),
                        status.oidc().groupsClaim(),
                        status.oidc().ignoresAuthTime() ? ", auth_time ignored" : "");
        session.out().println("Redirect URI: " + status.url() + IdentityProvider.REDIRECT_PATH);
        for (DashboardView.Role role : status.oidc().roles()) {
            session.out().println("Role:         " + role.group() + ":" + UserCommands.describeRights(role.rights()));
        }
    }

    /// Names the groups that had a role in the previous status, and have none now.
    static void warnOfLostRoles(DashboardView previous, DashboardView status, Session session) {
        for (String group : listGroups(previous)) {
            if (!listGroups(status).contains(group)) {
                session.err().printf("Warning: group %s no longer has a role.%n", group);
            }
        }
    }

    private static List<String> listGroups(DashboardView status) {
        return status.oidc().roles().stream()
                .map(role -> role.group())
                .distinct()
                .toList();
    }
}
