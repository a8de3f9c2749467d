package io.panal.api.model;

import static io.panal.api.setting.LabelPlace.CONFIG;
import static io.panal.api.setting.LabelPlace.SECRET;
import static io.panal.api.setting.LabelPlace.SERVICE;
import static io.panal.api.setting.LabelPlace.SWARM;
import static io.panal.api.setting.LabelPlace.VOLUME;
import static io.panal.api.setting.Setting.label;
import static io.panal.api.setting.ValueType.AMOUNT;
import static io.panal.api.setting.ValueType.BOOLEAN;
import static io.panal.api.setting.ValueType.COMMAND;
import static io.panal.api.setting.ValueType.COUNT;
import static io.panal.api.setting.ValueType.CRON;
import static io.panal.api.setting.ValueType.DELAY;
import static io.panal.api.setting.ValueType.DURATION;
import static io.panal.api.setting.ValueType.LIMIT;
import static io.panal.api.setting.ValueType.SECRET_NAME;
import static io.panal.api.setting.ValueType.TEXT;
import static io.panal.api.setting.ValueType.TIME_ZONE;
import static io.panal.api.setting.ValueType.delay;
import static io.panal.api.setting.ValueType.json;
import static io.panal.api.setting.ValueType.oneOf;

import io.panal.api.model.ServiceExtensions.Dependencies;
import io.panal.api.model.ServiceExtensions.Hooks;
import io.panal.api.model.ServiceExtensions.Schedule;
import io.panal.api.model.VolumeSettings.FailoverMode;
import io.panal.api.model.VolumeSettings.Method;
import io.panal.api.model.VolumeSettings.Move;
import io.panal.api.model.VolumeSettings.Writers;
import io.panal.api.reason.LabelText;
import io.panal.api.schedule.Cron;
import io.panal.api.setting.Access;
import io.panal.api.setting.Setting;
import io.panal.api.setting.ValueType;
import io.panal.api.text.StackPatterns;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;

/// The table of all labels that begin with `io.panal.`. The parser ([Settings]), the rights of roles, the
/// reference and the JSON Schema are derived from this table: `./test ReferencePagesTest -Dpanal.rewrite=true`
/// writes the last two.
///
/// Only administrators may set a label, unless the row names an [Access], which says who else may set the label
/// and why.
///
/// The comment of each row is the label's text in `docs/reference/labels.md`; links are relative to that page.
public interface Label {
    /// Gives the service [routes](routes.md#names-and-paths). The value lists host names, each with an optional
    /// path and with the port on which the container listens: `shop.example.com:8080, example.com/api:9000`.
    Setting<List<Route>> HTTPS = label("https", RouteLabels.ROUTES, SERVICE).openedAs(Access.OWN_ROUTE);
    /// Names a secret with [your own certificate](../guides/https.md#use-your-own-certificate): the chain
    /// and the key in PEM format. The certificate must cover all host names of the service.
    Setting<String> HTTPS_CERTIFICATE =
            label("https.certificate", SECRET_NAME, SERVICE).openedAs(Access.OWN_ROUTE);
    /// Lists the networks that may use the routes: `192.0.2.0/24, 2001:db8::/32`. Other clients get status 403.
    /// So do [the swarm's nodes](guards.md#nodes-as-clients), unless the list has their single addresses.
    Setting<RouteRule> HTTPS_ALLOW = label(
                    "https.allow", RouteLabels.NETWORKS.<RouteRule>map(RouteRule.Allow::new), SERVICE)
            .needs(HTTPS)
            .openedAs(Access.OWN_ROUTE);
    /// Limits the request rate of each client on each node: `20/s` or `100/5m`. A client may send that many
    /// requests at once, and then at that rate. Further requests get status 429.
    Setting<RouteRule> HTTPS_RATE_LIMIT =
            label("https.rate-limit", RouteLabels.RATE, SERVICE).needs(HTTPS).openedAs(Access.OWN_ROUTE);
    /// Lists host names that redirect to the first route's host: `www.example.com`. These hosts get certificates,
    /// and respond with status 308, keeping path and query.
    Setting<List<String>> HTTPS_REDIRECT_FROM = label("https.redirect-from", RouteLabels.HOSTS, SERVICE)
            .needs(HTTPS)
            .openedAs(Access.OWN_ROUTE);
    /// Names a secret with lines of `htpasswd`. Clients must send one of these [passwords](guards.md#passwords).
    Setting<String> HTTPS_USERS =
            label("https.users", SECRET_NAME, SERVICE).needs(HTTPS).openedAs(Access.OWN_ROUTE);
    /// Names an [auth service](guards.md#an-auth-service) that decides about each request: `login:4180/`.
    Setting<RouteRule.ForwardAuth> HTTPS_AUTH =
            label("https.auth", RouteLabels.AUTH, SERVICE).needs(HTTPS).openedAs(Access.OWN_ROUTE);
    /// Lists the headers of the auth service's response that the application gets: `X-User, X-Email`.
    Setting<List<String>> HTTPS_AUTH_HEADERS = label("https.auth.headers", RouteLabels.HEADER_NAMES, SERVICE)
            .needs(HTTPS_AUTH)
            .openedAs(Access.OWN_ROUTE);
    /// Strips the route's path from requests. With `true`, the route `example.com/api` passes `/api/x` on as `/x`,
    /// and sets `X-Forwarded-Prefix`.
    Setting<Boolean> HTTPS_STRIP_PREFIX = label("https.strip-prefix", BOOLEAN, SERVICE)
            .orElse("false")
            .needs(HTTPS)
            .openedAs(Access.OWN_ROUTE);
    /// Replaces the header NAME of each request. An empty value removes the header.
    Setting<String> HTTPS_REQUEST_HEADER = label("https.request-header.NAME", RouteLabels.HEADER, SERVICE)
            .needs(HTTPS)
            .openedAs(Access.OWN_ROUTE);
    /// Replaces the header NAME of each response. An empty value removes the header. All header labels of a
    /// service together may have 6,000 characters.
    Setting<String> HTTPS_RESPONSE_HEADER = label("https.response-header.NAME", RouteLabels.HEADER, SERVICE)
            .needs(HTTPS)
            .openedAs(Access.OWN_ROUTE);
    /// Enables gzip for responses. With `true`, the proxy compresses HTML, CSS, JavaScript, JSON, XML, SVG, CSV,
    /// WebAssembly and plain text. Server-sent events are not compressed.
    Setting<Boolean> HTTPS_COMPRESS = label("https.compress", BOOLEAN, SERVICE)
            .orElse("false")
            .needs(HTTPS)
            .openedAs(Access.OWN_ROUTE);
    /// Lets clients open [tunnels](guards.md#tunnels), if `true`: `CONNECT`, and an `Upgrade` to protocols other
    /// than WebSocket. No guard inspects the traffic in a tunnel. The label also applies to routes from Traefik's
    /// labels.
    Setting<Boolean> HTTPS_TUNNELS =
            label("https.tunnels", BOOLEAN, SERVICE).orElse("false").openedAs(Access.OWN_ROUTE);
    /// Limits the rise of the error rate during an update: `10%`. The update
    /// [fails](releases.md#updates-that-respond-with-5xx), and follows its `failure_action`, if the new tasks'
    /// share of 5xx responses on the service's routes exceeds that of the old tasks by more than this value.
    Setting<Double> UPDATE_MAX_5XX =
            label("update.max-5xx", ValueType.SHARE, SERVICE).visible().openedAs(Access.OWN_LIFECYCLE);

    /// Controls whether a node [asks each new task once](releases.md#a-new-task-is-asked-first) with a `GET` of
    /// the service's first route, unless it has a health check.
    Setting<Boolean> UPDATE_PROBE =
            label("update.probe", BOOLEAN, SERVICE).orElse("true").visible().openedAs(Access.OWN_LIFECYCLE);

    /// A [disruption budget](services.md#members-of-a-cluster): no update, rollback, drain, move, rebalance or
    /// pause for a backup takes a ready task away while this many are missing. The leader also keeps the tasks
    /// on different nodes.
    Setting<Integer> MAX_UNAVAILABLE =
            label("max-unavailable", LIMIT.withExample("1"), SERVICE).visible().openedAs(Access.OWN_LIFECYCLE);

    /// Ensures that a slot never has two active tasks: a node that loses contact with the leader stops the task
    /// before the replacement starts. Without a quorum of managers, [fenced](standby.md#fences) tasks stop.
    /// Without the label, the only writer of a share is fenced; `false` allows it a second writer.
    Setting<Boolean> FENCE = label("fence", BOOLEAN, SERVICE).visible().openedAs(Access.OWN_LIFECYCLE);

    /// The maximum number of tasks for autoscaling. Every service that scales needs this label.
    Setting<Long> SCALE_MAX = label("scale.max", COUNT, SERVICE).visible().openedAs(Access.OWN_LIFECYCLE);
    /// The minimum number of tasks of a service that [scales by load](../guides/scale.md). With 0, the service
    /// sleeps while unused.
    Setting<Long> SCALE_MIN = label("scale.min", COUNT, SERVICE)
            .orElse("1")
            .visible()
            .needs(SCALE_MAX)
            .openedAs(Access.OWN_LIFECYCLE);
    /// The target CPU usage of each task, in cores, such as `0.7`. Set either this label or `requests`.
    Setting<Double> SCALE_CPU =
            label("scale.cpu", AMOUNT, SERVICE).visible().needs(SCALE_MAX).openedAs(Access.OWN_LIFECYCLE);
    /// The target number of open requests per task on the service's routes, such as `20`. A WebSocket counts as a
    /// request, and an idle connection does not.
    Setting<Double> SCALE_REQUESTS =
            label("scale.requests", AMOUNT, SERVICE).visible().needs(SCALE_MAX).openedAs(Access.OWN_LIFECYCLE);
    /// The time without a request after which a service with `min: 0` sleeps.
    Setting<Duration> SCALE_IDLE = label("scale.idle", DELAY, SERVICE)
            .orElse("15m")
            .visible()
            .needs(SCALE_MAX)
            .openedAs(Access.OWN_LIFECYCLE);
    /// The time for which the load must stay low before the leader removes tasks.
    Setting<Duration> SCALE_COOLDOWN = label("scale.cooldown", DELAY, SERVICE)
            .orElse("5m")
            .visible()
            .needs(SCALE_MAX)
            .openedAs(Access.OWN_LIFECYCLE);

    /// Controls whether a service with one replica keeps the files in its
    /// [anonymous volumes](volumes.md#anonymous-volumes). With `false`, each task starts with the image's files.
    Setting<Boolean> ANONYMOUS_VOLUMES_KEEP = label("anonymous-volumes.keep", BOOLEAN, SERVICE)
            .orElse("true")
            .visible()
            .openedAs(Access.OWN_LIFECYCLE);
    /// Replaces the service's tasks with ones that have new [anonymous volumes](volumes.md#anonymous-volumes),
    /// once for each number that is higher than all before it. `--renew-anon-volumes` sets the time in seconds.
    Setting<Long> ANONYMOUS_VOLUMES_RENEW = label("anonymous-volumes.renew", ValueType.SERIAL, SERVICE)
            .visible()
            .openedAs(Access.OWN_LIFECYCLE);

    /// Controls whether the volume is [pinned](volumes.md) to a node. With `false`, each node gets an
    /// empty volume of this name, as in Docker. That suits caches.
    Setting<Boolean> VOLUME_PIN =
            label("volume.pin", BOOLEAN, VOLUME).orElse("true").openedAs(Access.VOLUME_LABEL);
    /// Lets the volume start empty, if `true`, although Docker has files in a volume of the same name on a server.
    /// Otherwise the swarm rejects the service until `panal volume carry` has handed the files over.
    Setting<Boolean> VOLUME_IGNORE_DOCKER =
            label("volume.ignore-docker", BOOLEAN, VOLUME).orElse("false").openedAs(Access.VOLUME_LABEL);
    /// Controls how many tasks may write to the volume. With `many`, several services and replicas may write, all
    /// on the volume's node.
    Setting<Writers> VOLUME_WRITERS = label("volume.writers", oneOf(Writers.values()), VOLUME)
            .orElse("one")
            .openedAs(Access.VOLUME_LABEL);
    /// Controls when the volume moves automatically. With `drain`, the volume moves to another node when you drain
    /// its node. Volumes that move together all need this label. The leader retries a failed move after a minute
    /// or two. A volume with a [standby](standby.md#a-drain) needs no label, and stays only if you write `never`.
    Setting<Move> VOLUME_MOVE = label("volume.move", oneOf(Move.values()), VOLUME)
            .orElse("never")
            .visible()
            .openedAs(Access.MOVE_LABEL);
    /// Keeps a [standby copy](standby.md) on a second node, and updates the copy at this interval.
    Setting<Duration> VOLUME_STANDBY =
            label("volume.standby", delay(5, "60s"), VOLUME).visible().openedAs(Access.VOLUME_LABEL);
    /// Limits the nodes that [get a copy automatically](standby.md#choose-the-nodes): as a standby, at a drain, or
    /// for the check of a backup. A node must satisfy all constraints of the swarm and of the volume.
    /// `panal swarm update --copy-nodes` sets the swarm's constraints.
    Setting<List<String>> VOLUME_COPY_NODES = label("volume.copy-nodes", VolumeSettings.NODE_CONSTRAINTS, VOLUME, SWARM)
            .openedAs(Access.VOLUME_LABEL);
    /// Chooses manual or automatic failover. With `auto`, the volume [fails over](standby.md#failover) to the
    /// standby when the volume's node is lost. The services that mount the volume are then fenced.
    Setting<FailoverMode> VOLUME_FAILOVER = label("volume.takeover", oneOf(FailoverMode.values()), VOLUME)
            .orElse("manual")
            .visible()
            .needs(VOLUME_STANDBY)
            .openedAs(Access.TAKEOVER_LABEL);
    /// Limits the data loss of an automatic failover: the standby may lack the writes of at most this period. The
    /// default is five intervals, and at least five minutes.
    Setting<Duration> VOLUME_FAILOVER_LOSS = label("volume.takeover.loss", delay(1, "5m"), VOLUME)
            .visible()
            .needs(VOLUME_FAILOVER)
            .openedAs(Access.TAKEOVER_LABEL);
    /// A shell command that runs in the container before the last copy round of a move, or of a backup with the
    /// method `pause`. For PostgreSQL, `psql -U postgres -c checkpoint` shortens the downtime.
    Setting<String> VOLUME_FLUSH = label("volume.flush", COMMAND, VOLUME).openedAs(Access.VOLUME_LABEL);
    /// Names the secret that describes the [repository](backups.md#repositories) of the volume's backups.
    Setting<String> BACKUP_TO = label("backup.to", SECRET_NAME, VOLUME, SWARM).openedAs(Access.VOLUME_LABEL);
    /// The cron schedule of the volume's backups. The leader catches up on a backup that was due while the node
    /// was down, and retries a failed backup at growing intervals. No backup runs while no service mounts the
    /// volume.
    Setting<Cron> BACKUP_SCHEDULE = label("backup.schedule", CRON, VOLUME, SWARM)
            .visible()
            .needs(BACKUP_TO)
            .openedAs(Access.VOLUME_LABEL);
    /// The time zone of `schedule` and `verify`.
    Setting<ZoneId> BACKUP_TIMEZONE = label("backup.timezone", TIME_ZONE, VOLUME, SWARM)
            .orElse("UTC")
            .visible()
            .openedAs(Access.VOLUME_LABEL);
    /// The method that [makes a backup consistent](backups.md#methods): `snapshot`, `pause`, `dump` or `live`.
    Setting<Method> BACKUP_BY =
            label("backup.by", oneOf(Method.values()), VOLUME).openedAs(Access.VOLUME_LABEL);
    /// A shell command that runs in the task's container. The backup saves its output instead of the files. A
    /// dump that writes nothing for five minutes has failed.
    Setting<String> BACKUP_DUMP = label("backup.dump", COMMAND, VOLUME).openedAs(Access.VOLUME_LABEL);
    /// A shell command that reads the output of `dump` during a restore.
    Setting<String> BACKUP_LOAD = label("backup.load", COMMAND, VOLUME).openedAs(Access.VOLUME_LABEL);
    /// The retention policy for snapshots: numbers for `last`, `hourly`, `daily`, `weekly`, `monthly` and
    /// `yearly`, as in `daily=7,weekly=4`. Each backup then deletes all other snapshots. `last` defaults to 3.
    /// Without this label, all snapshots stay.
    Setting<Map<String, Integer>> BACKUP_KEEP = label("backup.keep", VolumeSettings.RETENTION, VOLUME, SWARM)
            .visible()
            .openedAs(Access.VOLUME_LABEL);
    /// The schedule on which to [verify the last backup](../guides/back-up-a-volume.md#prove-the-backup), in the
    /// form of `schedule`.
    Setting<Cron> BACKUP_VERIFY =
            label("backup.verify", CRON, VOLUME).needs(BACKUP_TO).openedAs(Access.VERIFY_LABEL);
    /// A shell command that must succeed on the restored copy when a backup is verified. Without this label, the
    /// service's health check must pass.
    Setting<String> BACKUP_CHECK = label("backup.check", COMMAND, VOLUME).openedAs(Access.VOLUME_LABEL);

    /// Lets the [check of another service's backup](backups.md#checks) run this service on a worker that its
    /// constraints exclude, if `true`. That worker then gets the service's secrets and backups.
    Setting<Boolean> BACKUP_CHECK_ANYWHERE =
            label("backup.check-anywhere", BOOLEAN, SERVICE).orElse("false").openedAs(Access.OWN_PLACEMENT);
    /// Lets the [check of a backup](backups.md#checks) run this service beside the code of a deployer who may not
    /// change the service, if `true`. That deployer can then use whatever the service offers when started without
    /// data.
    Setting<Boolean> BACKUP_CHECK_WITH_DEPLOYERS =
            label("backup.check-with-deployers", BOOLEAN, SERVICE).orElse("false");
    /// The services that must reach a condition before a task starts. `panal stack deploy` writes it from
    /// `depends_on`.
    Setting<Dependencies> DEPENDS_ON = label(
                    "depends-on",
                    json(Dependencies.class, "{\"shop_db\":{\"condition\":\"service_healthy\"}}"),
                    SERVICE)
            .openedAs(Access.OWN_LIFECYCLE);
    /// The lifecycle hooks: commands that run when a task starts or stops. `panal stack deploy` writes this label
    /// from `pre_start`, `post_start` and `pre_stop`.
    Setting<Hooks> HOOKS = label("hooks", json(Hooks.class, "{\"pre_start\":[{\"command\":[\"migrate\"]}]}"), SERVICE)
            .openedAs(Access.LISTED_FIELDS);
    /// A shell command that runs in a task before its stop signal, as `pre_stop` does. It can
    /// [hand a primary's role over](services.md#members-of-a-cluster).
    Setting<String> PRE_STOP = label("pre-stop", COMMAND, SERVICE).openedAs(Access.OWN_TASK);
    /// The cron schedule of a job; with `@manual` only `panal run` starts it. `panal stack deploy` writes this
    /// label from `triggers`.
    Setting<Schedule> SCHEDULE = label(
                    "schedule", json(Schedule.class, "{\"cron\":\"0 3 * * *\",\"time_zone\":\"UTC\"}"), SERVICE)
            .openedAs(Access.OWN_LIFECYCLE);
    /// Settings of `docker run` that services lack, with the names of the API's `HostConfig`.
    /// `panal stack deploy` writes it from keys such as `shm_size` and `devices`.
    Setting<ServiceHostOptions> HOST = label("host", json(ServiceHostOptions.class, "{\"ShmSize\":67108864}"), SERVICE)
            .openedAs(Access.LISTED_FIELDS);
    /// Records an administrator's trust in the stack's deployers. With `true`, the administrator accepts the
    /// access that deployers gain through this [privileged service](roles.md#privileged-services), and that the
    /// service [uses objects](roles.md#names-in-labels) of other deployers. Deployers can neither change the
    /// service nor run commands in it.
    Setting<Boolean> TRUST_DEPLOYERS =
            label("trust-deployers", BOOLEAN, SERVICE).orElse("false");
    /// Lists the options of `io.panal.host` that services may use. `panal swarm update --allow` writes this label.
    Setting<List<String>> ALLOW = label(
                    "allow", oneOf(TaskExtensions.HOST_PRIVILEGES).list(), SWARM)
            .orElse("")
            .visible();
    /// Declares [the network between the nodes trusted](networking.md#encryption), so that only overlays with
    /// `--opt encrypted` use WireGuard. `panal swarm update --trusted-network` writes this label.
    Setting<Boolean> NETWORK_TRUSTED =
            label("network.trusted", BOOLEAN, SWARM).orElse("false").visible();
    /// The time for which nodes keep [the logs of removed tasks](services.md#logs-of-removed-tasks); 0 keeps none.
    /// `panal swarm update --log-keep` writes this label.
    Setting<Duration> LOG_KEEP =
            label("log.keep", ValueType.AGE, SWARM).orElse("7d").visible();
    /// The disk space that each node may use for the logs of removed tasks. `panal swarm update --log-keep-size`
    /// writes this label.
    Setting<Long> LOG_KEEP_SIZE =
            label("log.keep-size", ValueType.SIZE, SWARM).orElse("1g").visible();
    /// The ACME directory from which routes get their certificates.
    Setting<String> HTTPS_DIRECTORY =
            label("https.directory", RouteLabels.DIRECTORY, SWARM).orElse(HttpsSettings.LETS_ENCRYPT);
    /// The CAs, in PEM format, that are trusted for the ACME directory's own certificate, in addition to the
    /// host's CAs.
    Setting<String> HTTPS_DIRECTORY_CA = label("https.directory-ca", TEXT, SWARM);
    /// The ACME directory whose terms the administrator has accepted.
    Setting<String> HTTPS_ACCEPTED = label("https.accepted", RouteLabels.DIRECTORY, SWARM);
    /// The contact address for a new account at the ACME directory.
    Setting<String> HTTPS_EMAIL = label("https.email", RouteLabels.EMAIL, SWARM);
    /// Names the secret for external account binding (RFC 8555, 7.3.4).
    Setting<String> HTTPS_EAB = label("https.eab", SECRET_NAME, SWARM);
    /// Names the secret with which the leader changes the DNS zone NAME.
    Setting<String> HTTPS_DNS = label("https.dns.NAME", SECRET_NAME, SWARM);
    /// Lists the wildcard certificates that serve the routes' names below them, instead of one certificate for each
    /// name. Each needs its DNS zone.
    Setting<List<String>> HTTPS_WILDCARDS =
            label("https.wildcards", RouteLabels.WILDCARDS, SWARM).orElse("");
    /// Controls whether the leader tests a host name before ordering a certificate.
    Setting<Boolean> HTTPS_CHECK_NAMES =
            label("https.check-names", BOOLEAN, SWARM).orElse("true");
    /// Controls whether Traefik's labels define routes too.
    Setting<Boolean> HTTPS_TRAEFIK_LABELS =
            label("https.traefik-labels", BOOLEAN, SWARM).orElse("false");
    /// Names the secret with the Traefik configuration that `panal route settings` has imported. With this secret,
    /// Traefik's labels define routes unless switched off.
    Setting<String> HTTPS_TRAEFIK_FILES = label("https.traefik-files", SECRET_NAME, SWARM);
    /// Lists the Traefik entry points that are public. Any other entry point may be a port on a private network.
    Setting<List<String>> HTTPS_TRAEFIK_ENTRYPOINTS = label(
                    "https.traefik-entrypoints", TEXT.map(ValueType::split), SWARM)
            .orElse("web,websecure,http,https");
    /// Lists the values of labels such as `traefik.constraint-label` that select a public Traefik instance. `*`
    /// stands for every value that does not suggest a private network. The setting applies only if Traefik's
    /// static configuration has not been imported.
    Setting<List<String>> HTTPS_TRAEFIK_CONSTRAINT_LABELS = label(
                    "https.traefik-constraint-labels", TEXT.map(ValueType::split), SWARM)
            .orElse("traefik-public");
    /// The networks of the upstream proxies that are trusted to report a client's address.
    Setting<List<String>> HTTPS_TRUSTED_PROXIES =
            label("https.trusted-proxies", RouteLabels.NETWORKS, SWARM).orElse("");
    /// Specifies whether the trusted proxies use the PROXY protocol.
    Setting<Boolean> HTTPS_PROXY_PROTOCOL =
            label("https.proxy-protocol", BOOLEAN, SWARM).orElse("false");
    /// Prefers [HTTP/2](routes.md#http2) also with HAProxy before 3.0, which lets a response that was cut off look
    /// complete.
    Setting<Boolean> HTTPS_ALWAYS_HTTP2 =
            label("https.always-http2", BOOLEAN, SWARM).orElse("false");
    /// Limits the connections, and the open requests, of each client on a node. The default depends on the node's
    /// memory.
    Setting<Integer> HTTPS_CLIENT_LIMIT = label("https.client-limit", LIMIT, SWARM);
    /// Makes the address in a secret a [receiver of alerts](monitoring.md#alerts), and chooses the form of its
    /// messages.
    Setting<AlertFormat> ALERT_FORMAT =
            label("alert.format", oneOf(AlertFormat.values()), SECRET).openedAs(Access.OWN_RECEIVER);
    /// The time that a problem must last before an alert is sent (default: 30 seconds), or the time between two
    /// pings (default: a minute).
    Setting<Duration> ALERT_PERIOD =
            label("alert.period", DURATION, SECRET).needs(ALERT_FORMAT).openedAs(Access.OWN_RECEIVER);
    /// Limits a receiver to the problems of these stacks, with their causes and the problems of the whole swarm.
    Setting<List<String>> ALERT_STACKS = label(
                    "alert.stacks",
                    ValueType.text(LabelText.VALUE_STACK.format(), "shop", StackPatterns.SYNTAX)
                            .list(),
                    SECRET)
            .needs(ALERT_FORMAT)
            .openedAs(Access.OWN_RECEIVER);

    /// The lowest severity that a receiver gets.
    Setting<String> ALERT_SEVERITY = label("alert.severity", oneOf(List.of("warning", "critical")), SECRET)
            .orElse("warning")
            .needs(ALERT_FORMAT)
            .openedAs(Access.OWN_RECEIVER);

    /// Marks a secret that `panal alert add` has made, and that `panal alert rm` therefore removes.
    Setting<Boolean> ALERT_OWNED =
            label("alert.owned", BOOLEAN, SECRET).orElse("false").openedAs(Access.OWN_RECEIVER);
    /// The name, within the stack, of the secret or config of which this object is a version.
    Setting<String> VERSION_OF = label("version-of", TEXT, SECRET, CONFIG).openedAs(Access.NOTE);
    /// The source of the mount whose files this object contains.
    Setting<String> COPY_OF = label("copy-of", TEXT, SECRET, CONFIG).openedAs(Access.NOTE);
    /// Marks a secret whose value `panal secret set` has stored. Deployments take the newest such version
    /// instead of the secret's file.
    Setting<Boolean> STORED = label("stored", BOOLEAN, SECRET).openedAs(Access.NOTE);

    /// Marks the config that holds a [setting of its stack](environments.md#where-settings-are-stored).
    Setting<StackSetting> STACK_SETTING =
            label("stack-setting", oneOf(StackSetting.values()), CONFIG).openedAs(Access.STACK_SETTING);

    /// Marks a job that [`panal run`](environments.md#one-off-containers) has made. The leader removes it after
    /// it has ended.
    Setting<OneOff> ONE_OFF =
            label("one-off", oneOf(OneOff.values()), SERVICE).visible().openedAs(Access.OWN_LIFECYCLE);

    /// Marks the compose file that the dashboard keeps for a stack.
    Setting<String> STACK_FILE = label("stack-file", TEXT, CONFIG).openedAs(Access.NOTE);
}
