package io.panal.api.reason;

/// The parts that sentences of all subjects share.
public enum CommonText implements ReasonKind {
    BECAUSE("{*}: {*}", "$1: $2"),
    AND("{*}; {*}", "$1; $2"),
    NEXT_SENTENCE("{*}. {*}", "$1. $2"),
    PAIR("{*}, {*}", "$1, $2"),
    MORE_NAMES("{+} and {} more", "$1 y $2 más"),
    OF_SERVICE("service {}: {*}", "servicio $1: $2"),
    OF_NODE("node {}: {*}", "nodo $1: $2"),
    OF_SECRET("secret {}: {*}", "secreto $1: $2"),
    OF_CONFIG("config {}: {*}", "configuración $1: $2"),
    OF_NETWORK("network {}: {*}", "red $1: $2"),
    OF_SWARM("the swarm: {*}", "el swarm: $1"),
    ON_NODE("on {}, {*}", "en $1, $2"),
    RUN("run `{+}`", "ejecuta `$1`"),
    SHORT_SECONDS("{} s", "$1 s");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    CommonText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
