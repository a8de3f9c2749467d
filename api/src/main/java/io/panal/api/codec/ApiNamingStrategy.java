package io.panal.api.codec;

import java.util.Locale;
import tools.jackson.databind.PropertyNamingStrategies;

/// Converts a component's name to the Engine API's field name: UpperCamelCase, with some words in capitals.
///
/// `serviceId` becomes `ServiceID`, `nanoCpus` becomes `NanoCPUs`, `tty` becomes `TTY`.
final class ApiNamingStrategy extends PropertyNamingStrategies.NamingBase {
    private static final long serialVersionUID = 1;

    @Override
    public String translate(String component) {
        StringBuilder spelled = new StringBuilder(component.length());
        int start = 0;
        for (int end = 1; end <= component.length(); end++) {
            if (end == component.length() || Character.isUpperCase(component.charAt(end))) {
                String word = Character.toUpperCase(component.charAt(start)) + component.substring(start + 1, end);
                spelled.append(capitalizeAcronym(word));
                start = end;
            }
        }
        return spelled.toString();
    }

    /// Returns the Engine API's spelling of a word in a field name, such as `ID` for `Id`.
    private static String capitalizeAcronym(String word) {
        return switch (word) {
            case "Id", "Os", "Tty", "Uid", "Gid", "Pid", "Tls" -> word.toUpperCase(Locale.ROOT);
            case "Cpus" -> "CPUs";
            case "Ips" -> "IPs";
            default -> word;
        };
    }
}
