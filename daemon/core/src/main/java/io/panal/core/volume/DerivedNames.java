package io.panal.core.volume;

import io.panal.api.model.Service;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Recognizes the volume names that Panal generates: from templates, or for the old copy left by a move, restore
/// or failover. Such a name appears in no spec, so the owner of the data must be inferred.
///
/// Standby replicas, running transfers, restores and backup checks need no such name, because those copies lie in
/// directories that no volume name can refer to.
public final class DerivedNames {
    /// Matches the name suffix of a volume copy that was set aside. The groups capture the reason and the time.
    public static final Pattern COPY_SUFFIX = Pattern.compile("\\.(moved|replaced)-(\\d{8}-\\d{6})x*$");

    /// Matches a `{{ }}` placeholder or a run of literal text in a volume name's template.
    private static final Pattern TEMPLATE_PART = Pattern.compile("\\{\\{-?(.*?)-?}}|[^{]+");

    private DerivedNames() {}

    /// Returns whether a volume name has the form used for the old copy that a move, a restore or a failover
    /// leaves behind.
    public static boolean isCopy(String name) {
        return COPY_SUFFIX.matcher(name).find();
    }

    /// Returns a predicate for the volume names that a mount's template can yield, in any slot and on any node.
    public static Predicate<String> matchTemplate(String template, Service service) {
        String serviceName = Pattern.quote(service.spec().name());
        var pattern = new StringBuilder();
        for (Matcher part = TEMPLATE_PART.matcher(template); part.find(); ) {
            if (part.start(1) < 0) {
                pattern.append(Pattern.quote(part.group().strip()));
                continue;
            }
            pattern.append(
                    switch (part.group(1).strip()) {
                        case ".Service.Name" -> serviceName;
                        case ".Task.Name" -> serviceName + "\\..+";
                        // A global service has its node's id in place of a slot.
                        case ".Task.Slot" -> "(\\d+|[a-z0-9]{25})";
                        case ".Service.ID", ".Task.ID", ".Node.ID" -> "[a-z0-9]{25}";
                        case ".Node.Hostname" -> "[^_]+";
                        case String _ -> ".+";
                    });
        }
        return Pattern.compile(pattern.toString()).asMatchPredicate();
    }
}
