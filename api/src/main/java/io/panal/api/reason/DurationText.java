package io.panal.api.reason;

/// The lengths of time as Docker words them, which [io.panal.api.text.Durations#human] imitates, in lower case.
public enum DurationText implements ReasonKind {
    LESS_THAN_A_SECOND("less than a second", "menos de un segundo"),
    ONE_SECOND("1 second", "1 segundo"),
    SECONDS("{} seconds", "$1 segundos"),
    ABOUT_A_MINUTE("about a minute", "cerca de un minuto"),
    MINUTES("{} minutes", "$1 minutos"),
    ABOUT_AN_HOUR("about an hour", "cerca de una hora"),
    HOURS("{} hours", "$1 horas"),
    DAYS("{} days", "$1 días"),
    WEEKS("{} weeks", "$1 semanas"),
    MONTHS("{} months", "$1 meses"),
    YEARS("{} years", "$1 años");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    DurationText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
