package io.panal.api.reason;

/// The errors in the fields of a schedule, and the names of these fields.
public enum CronText implements ReasonKind {
    CRON_VALUE_OUT_OF_RANGE(
            "\"{+}\" is not a valid {*}: it must be from {} to {}", "«$1» no vale como $2: debe ser de $3 a $4"),
    CRON_VALUE_OR_NAME_UNKNOWN(
            "\"{+}\" is not a valid {*}: it must be from {} to {} or {} to {}",
            "«$1» no vale como $2: debe ser de $3 a $4 o de $5 a $6"),
    CRON_RANGE_REVERSED("\"{+}\" ends before it begins", "«$1» termina antes de empezar"),
    INVALID_CRON_STEP(
            "\"{+}\" is not a valid step for a {*}: use a number from 1 upwards",
            "«$1» no vale como paso para el campo $2: usa un número a partir de 1"),
    CRON_MINUTE("minute", "minuto"),
    CRON_HOUR("hour", "hora"),
    CRON_DAY("day of the month", "día del mes"),
    CRON_MONTH("month", "mes"),
    CRON_WEEKDAY("day of the week", "día de la semana");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    CronText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
