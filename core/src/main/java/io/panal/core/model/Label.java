package io.panal.core.model;

import java.util.List;
import java.util.stream.Stream;

/// The labels that users give to services and volumes. The leader refuses any other label below their prefixes.
///
/// The comment of each constant is its entry in the manual, `docs/reference/labels.md`; links are relative to that.
public enum Label {
    /// Gives the service [routes](routes.md#names-and-paths). The value lists host names, each with an
    /// optional path and with the port on which the container listens:
    /// `shop.example.com:8080, example.com/api:9000`.
    HTTPS("https"),
    /// Names a secret with [your own certificate](../guides/certificates.md#use-your-own-certificate): the
    /// chain and the key in PEM format. The certificate must cover all host names of the service.
    HTTPS_CERTIFICATE("https.certificate"),
    /// Lists the networks that may use the routes: `192.0.2.0/24, 2001:db8::/32`. Other clients get status
    /// 403.
    HTTPS_ALLOW("https.allow"),
    /// Limits each client on each node: `20/s` or `100/5m`. A client may send that many requests at once, and
    /// then at that rate. Further requests get status 429.
    HTTPS_RATE_LIMIT("https.rate-limit"),
    /// Lists host names that redirect to the first route's host: `www.example.com`. They get certificates,
    /// and answer with status 308, keeping path and query.
    HTTPS_REDIRECT_FROM("https.redirect-from"),
    /// Names a secret with lines of `htpasswd`. Clients must send one of these
    /// [passwords](guards.md#passwords).
    HTTPS_USERS("https.users"),
    /// Names an [auth service](guards.md#an-auth-service) that decides about each request: `login:4180/`.
    HTTPS_AUTH("https.auth"),
    /// Lists the headers of the auth service's answer that the application gets: `X-User, X-Email`.
    HTTPS_AUTH_HEADERS("https.auth.headers"),
    /// With `true`, the route `example.com/api` passes `/api/x` on as `/x`, and sets `X-Forwarded-Prefix`.
    HTTPS_STRIP_PREFIX("https.strip-prefix"),
    /// Replaces the header NAME of each request. An empty value removes the header.
    HTTPS_REQUEST_HEADER("https.request-header.NAME"),
    /// Replaces the header NAME of each answer. An empty value removes the header. All header labels of a
    /// service together may have 6,000 characters.
    HTTPS_RESPONSE_HEADER("https.response-header.NAME"),
    /// With `true`, the proxy compresses HTML, CSS, JavaScript, JSON, XML, SVG, CSV, WebAssembly and plain
    /// text with gzip. It does not compress server-sent events.
    HTTPS_COMPRESS("https.compress"),

    /// The fewest tasks of a service that [scales by load](../guides/scale.md). The default is 1. With 0, the
    /// service sleeps while nobody uses it.
    SCALE_MIN("scale.min"),
    /// The most tasks. Every service that scales needs this label.
    SCALE_MAX("scale.max"),
    /// The processor cores that each task should use, such as `0.7`. Give either this label or `requests`.
    SCALE_CPU("scale.cpu"),
    /// The open requests to the service's routes that each task should have, such as `20`. A WebSocket counts
    /// as a request, and an idle connection does not.
    SCALE_REQUESTS("scale.requests"),
    /// The time without a request after which a service with `min: 0` sleeps. The default is `15m`.
    SCALE_IDLE("scale.idle"),
    /// How long the load must stay low before the leader removes tasks. The default is `5m`.
    SCALE_COOLDOWN("scale.cooldown"),

    /// With `false`, the volume is not [pinned](../concepts/volumes.md): each node gets an empty volume of
    /// this name, as in Docker. That suits caches.
    VOLUME_PIN("volume.pin"),
    /// With `many`, several services and replicas may write to the volume, all on its node. The default is
    /// `one`.
    VOLUME_WRITERS("volume.writers"),
    /// With `drain`, the volume moves to another node when you drain its node. The default is `never`.
    /// Volumes that move together all need this label. The leader repeats a failed move after a minute or
    /// two.
    VOLUME_MOVE("volume.move"),
    /// A shell command that runs in the container before the last round of a move or of a backup by pause.
    /// For PostgreSQL, `psql -U postgres -c checkpoint` shortens the stop.
    VOLUME_FLUSH("volume.flush"),

    /// Names the secret that describes the [repository](backups.md#repositories) of the volume's backups.
    BACKUP_TO("backup.to"),
    /// When to back the volume up: five fields as in crontab, or a word such as `@daily`. The leader makes up
    /// for a backup that was due while the node was down, and repeats a failed one at growing intervals. It
    /// makes none while no service mounts the volume.
    BACKUP_SCHEDULE("backup.schedule"),
    /// The time zone of `schedule` and `verify`, such as `Europe/Madrid`. The default is UTC.
    BACKUP_TIMEZONE("backup.timezone"),
    /// How a backup [becomes consistent](backups.md#methods): `snapshot`, `pause`, `dump` or `live`.
    BACKUP_BY("backup.by"),
    /// A shell command that runs in the task's container. The backup saves its output instead of the files. A
    /// dump that writes nothing for five minutes has failed.
    BACKUP_DUMP("backup.dump"),
    /// A shell command that reads the output of `dump` during a restore.
    BACKUP_LOAD("backup.load"),
    /// Which snapshots to keep: numbers for `last`, `hourly`, `daily`, `weekly`, `monthly` and `yearly`, as
    /// in `daily=7,weekly=4`. Each backup then deletes all other snapshots. `last` is 3 unless you give it.
    /// Without this label, all snapshots stay.
    BACKUP_KEEP("backup.keep"),
    /// When to [prove the last backup](../guides/back-up-a-volume.md#prove-the-backup), in the form of
    /// `schedule`.
    BACKUP_VERIFY("backup.verify"),
    /// A shell command that must succeed on the restored copy. Without this label, the service's health check
    /// must.
    BACKUP_CHECK("backup.check"),

    /// The services that must reach a condition before a task starts, as JSON:
    /// `{"shop_db":{"condition":"service_healthy"}}`. `panal stack deploy` writes it from `depends_on`.
    DEPENDS_ON("depends-on"),
    /// Commands around a task's life, as JSON: `{"pre_start":[{"command":["migrate"]}]}`.
    /// `panal stack deploy` writes it from `pre_start`, `post_start` and `pre_stop`.
    HOOKS("hooks"),
    /// When a job runs, as JSON: `{"cron":"0 3 * * *","time_zone":"Europe/Madrid"}`. `panal stack deploy`
    /// writes it from `triggers`.
    SCHEDULE("schedule"),
    /// Settings of `docker run` that services lack, as JSON with the names of the API's `HostConfig`:
    /// `{"ShmSize":67108864}`. `panal stack deploy` writes it from keys such as `shm_size` and `devices`.
    HOST("host");

    private final String key;

    Label(String ending) {
        this.key = "io.panal." + ending;
    }

    /// Such as `io.panal.scale.min`.
    public String key() {
        return key;
    }

    /// The rest of each key that begins with a prefix, in the order of the constants.
    public static List<String> below(String prefix) {
        return Stream.of(values())
                .filter(label -> label.key.startsWith(prefix))
                .map(label -> label.key.substring(prefix.length()))
                .toList();
    }
}
