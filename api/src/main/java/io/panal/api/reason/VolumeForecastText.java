package io.panal.api.reason;

/// What the loss or the drain of a node would do to volumes.
public enum VolumeForecastText implements ReasonKind {
    MEMBER_VOLUME_STAYS(
            "it stays on the node; the other members of its service have their own",
            "se queda en el nodo; los demás miembros de su servicio tienen el suyo"),
    STANDBY_LOST(
            "its standby is on this node, so it has none to take over until a new one is whole",
            "su copia en espera está en este nodo, así que no tiene relevo hasta que haya otra completa"),
    LAST_STANDBY_LOST(
            "{} cannot serve it, and its only standby is on this node",
            "$1 no puede servirlo, y su única copia en espera está en este nodo"),
    BRING_OWNER_BACK(
            "first bring that node back, or run `panal volume takeover {}`",
            "recupera primero ese nodo, o ejecuta `panal volume takeover $1`"),
    VOLUME_UNUSED("no service needs it", "ningún servicio lo necesita"),

    // A drain
    VOLUME_MOVES("it moves to {} with all its data", "se mueve a $1 con todos sus datos"),
    VOLUME_MOVES_LATER(
            "it moves to {} with all its data, when its task may stop",
            "se mueve a $1 con todos sus datos, cuando su tarea pueda detenerse"),
    DRAIN_CANNOT_MOVE(
            "it stays on the node with its data, because the drain cannot move it",
            "se queda en el nodo con sus datos, porque el vaciado no puede moverlo"),
    VOLUME_STAYS("it stays on the node with its data", "se queda en el nodo con sus datos"),
    MOVE_OR_LEARN_WHY(
            "`panal volume move {} NODE` moves it, or says why not",
            "`panal volume move $1 NODE` lo mueve, o dice por qué no"),
    MOVE_OR_LABEL(
            "run `panal volume move {} NODE`, or give it the label `{}=drain`",
            "ejecuta `panal volume move $1 NODE`, o ponle la etiqueta `$2=drain`"),

    // With a standby
    STANDBY_TAKES_OVER(
            "its standby on {} takes over by itself, and the changes of the last {*} are lost",
            "su copia en espera en $1 toma el relevo sola, y se pierden los cambios más recientes ($2)"),
    NO_QUORUM("the quorum is lost", "se ha perdido el quórum"),
    STANDBY_LACKS("its standby on {} lacks {*}", "su copia en espera está en $1 (pérdida: $2)"),
    STANDBY_AGE("its standby on {} is {*} old", "su copia en espera en $1 tiene $2 de antigüedad"),
    CANNOT_TAKE_OVER("{*}, but cannot take over: {*}", "$1, pero no puede tomar el relevo: $2"),
    AWAITS_COMMAND("{*}, and waits for a command", "$1, y espera una orden"),
    TAKES_OVER_WHEN_NEEDED(
            "{*}, and takes over by itself once a task needs it",
            "$1, y toma el relevo sola cuando una tarea lo necesite"),
    DOES_NOT_TAKE_OVER("{*}, and does not take over by itself: {*}", "$1, y no toma el relevo sola: $2"),
    FIX_AND_AFTERWARDS("remove that cause; afterwards, {*}", "elimina esa causa; después, $1"),
    AFTERWARDS_OR_AUTOMATIC(
            "afterwards, {*}; with the label `{}=auto` the leader does that",
            "después, $1; con la etiqueta `$2=auto` lo hace el líder"),
    AFTERWARDS("afterwards, {*}", "después, $1"),

    // Without a standby
    GIVE_STANDBY("give it a standby with the label `{}=5s`", "dale una copia en espera con la etiqueta `$1=5s`"),
    DATA_LOST(
            "it has no copy, so its data is lost unless the node returns",
            "no tiene ninguna copia, así que sus datos se pierden salvo que vuelva el nodo"),
    BACKUP_AGE("its last backup is {*} old", "su última copia de seguridad tiene $1 de antigüedad"),
    NAME_OTHER_REPOSITORY(
            "name a repository that does not depend on this node in the label `{}`",
            "nombra en la etiqueta `$1` un repositorio que no dependa de este nodo"),
    BACK_IT_UP("back it up with the label `{}`", "hazle copias de seguridad con la etiqueta `$1`"),
    PROVIDE_FOR_STANDBY(
            "it has no standby, because {*}: provide that", "no tiene copia en espera, porque $1: proporciónalo"),
    STANDBY_NOT_WHOLE(
            "its standby has no whole copy yet: see `panal volume ls`",
            "su copia en espera aún no está completa: mira `panal volume ls`");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    VolumeForecastText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
