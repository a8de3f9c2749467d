package io.panal.api.reason;

/// The kinds that only [StoredSentences] finds, because no code can make their sentences from this table: those of
/// Docker, those of `kernel`, which does not know `api`, and those that two classes put together.
public enum RecoveredText implements ReasonKind {
    RPC_ERROR("rpc error: code = {} desc = {*}", "$2", "$2"),
    DAEMON_RESPONSE("Error response from daemon: {*}", "$1", "$1"),
    DEADLINE_EXCEEDED("context deadline exceeded", "se agotó el tiempo de espera"),
    NO_RESPONSE_WITHIN("no response within {} seconds", "sin respuesta en $1 segundos"),
    LABEL_NEEDS_VALUE("label {}: write {*}", "etiqueta $1: escribe $2"),
    LABEL_NEEDS_VALUE_SUCH_AS("label {}: write {*}, such as {}", "etiqueta $1: escribe $2, como $3"),
    TWO_CHOICES("{} or {}", "$1 o $2"),
    THREE_CHOICES("{}, {} or {}", "$1, $2 o $3"),
    MANY_CHOICES("{}, {}, {+} or {}", "$1, $2, $3 o $4"),
    LABEL_OF_SHARED_VOLUME("volume {} of {+}: label {}: {*}", "el volumen $1 de $2: etiqueta $3: $4"),
    NO_ROOM_IN_MEMORY(
            "too much for the daemon's memory: no room for {*} of {*} (at least {} MiB)",
            "es demasiado para la memoria del daemon: no hay sitio para $1 de $2 (al menos $3 MiB)"),
    NO_ROOM_FOR_FILE_LIST(
            "too much for the daemon's memory: no room for the list of files of {*} (at least {} MiB)",
            "es demasiado para la memoria del daemon: no hay sitio para la lista de archivos de $1 (al menos $2 MiB)"),
    MOST_MEMORY_HELD("most is held for {*}", "la mayor parte se reserva para $1"),
    USE_LESS_MEMORY(
            "use fewer files, shorter names or fewer requests at once, or give the daemon more memory with PANAL_DAEMON_HEAP",
            "usa menos archivos, nombres más cortos o menos peticiones a la vez, o da más memoria al daemon con PANAL_DAEMON_HEAP"),
    MEMORY_FOR_BUFFERS("the buffers", "los búferes"),
    MEMORY_FOR_MESSAGES("the messages", "los mensajes"),
    MEMORY_FOR_OUTPUT("the output", "la salida"),
    MEMORY_FOR_SETTINGS("the settings", "los ajustes"),
    MEMORY_FOR_REQUEST("a request", "una petición"),
    MEMORY_FOR_LOG_READERS("the log readers", "los lectores de registros"),
    MEMORY_FOR_LOG_LINES("long log lines", "las líneas de registro largas"),
    MEMORY_FOR_RESTIC("restic's output", "la salida de restic"),
    MEMORY_FOR_ROUND("a standby round", "una ronda de réplica"),
    MEMORY_FOR_CHECKSUMS("checksums", "las sumas de comprobación"),
    MEMORY_FOR_BLOCKS("kept blocks", "los bloques guardados"),
    MEMORY_FOR_JOURNALS("the journals", "los diarios"),
    MEMORY_FOR_CHANGES("changes", "los cambios"),
    MEMORY_FOR_COPY("the copy", "la copia"),
    MEMORY_FOR_ADMINISTRATOR("an administrator", "un administrador"),
    MEMORY_FOR_CACHES("caches", "las cachés"),
    MEMORY_FOR_USER("user {}", "usuario $1"),
    MEMORY_FOR_VOLUMES("volumes {}", "los volúmenes $1"),
    MEMORY_FOR_NODES("other nodes", "otros nodos"),
    MEMORY_FOR_IMAGES("images", "las imágenes"),
    MEMORY_FOR_MANAGERS("the managers", "los managers"),
    LABEL_NEEDS_JSON("label {}: write a JSON object, such as {+}", "etiqueta $1: escribe un objeto JSON, como $2"),
    THREE_ALTERNATIVES("{} or {} or {}", "$1, $2 o $3"),
    FOUR_ALTERNATIVES("{} or {} or {} or {}", "$1, $2, $3 o $4"),
    THE_NETWORK("network {}", "la red $1"),
    THE_SECRET("secret {}", "el secreto $1"),
    THE_CONFIG("config {}", "la configuración $1"),
    STATE_PAUSED("paused: {*}", "en pausa: $1"),
    STATE_ROLLBACK_PAUSED("rollback paused: {*}", "rollback en pausa: $1"),
    AWAITED_VERDICT("Waiting: {*}", "Esperando: $1"),
    KEY_NEEDS_VALUE("{}.io.panal.{}: write {*}", "$1.io.panal.$2: escribe $3"),
    KEY_NEEDS_VALUE_SUCH_AS("{}.io.panal.{}: write {*}, such as {}", "$1.io.panal.$2: escribe $3, como $4"),
    KEY_NEEDS_JSON(
            "{}.io.panal.{}: write a JSON object, such as {+}", "$1.io.panal.$2: escribe un objeto JSON, como $3"),
    SHARE_WITH_DEVICE("volume {} ({})", "el volumen $1 ($2)"),
    SECRET_TARGET("secret target {+}", "el secreto con destino $1"),
    CONFIG_TARGET("config target {+}", "la configuración con destino $1"),
    BIND_SOURCE_MISSING(
            "invalid mount config for type \"bind\": bind source path does not exist: {+}",
            "el origen del montaje bind no existe: $1");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    RecoveredText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    RecoveredText(String english, String spanish, String plainEnglish) {
        wording = new Wording(english, spanish, plainEnglish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
