package io.panal.cli.stack;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.project.StackNames;
import io.panal.cli.table.ListKind;
import io.panal.client.session.CommandFailure;
import io.panal.client.text.Text;
import io.panal.client.view.ReleaseView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Implements `stack history`, which lists a stack's releases (recorded deployments), newest first.
final class StackReleases implements Subcommand.Action {
    /// The number of changed services listed per deployment without `--no-trunc`.
    private static final int CHANGES_SHOWN = 3;
    /// The length at which a subject or message is truncated without `--no-trunc`.
    private static final int TEXT_LENGTH_MAX = 50;
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal stack history",
            "[OPTIONS] [STACK]",
            "List the releases of a stack, the newest first",
            StackNames.OPTION + CommandUsage.TABLE_FORMAT
                    + "--no-trunc   Show all changed services, and whole digests, commits and messages\n",
            CommandUsage.Arity.OPTIONAL);
    /// The default table format and column headers of `stack history`.
    private static final ListKind LISTING = new ListKind(
            "*formatter.releaseContext",
            "table {{.Release}}\t{{.CreatedAt}}\t{{.By}}\t{{.Verdict}}\t{{.Changes}}\t{{.Commit}}\t{{.Subject}}\t{{.Message}}\t{{.Note}}",
            Map.of(
                    "Release",
                    "RELEASE",
                    "CreatedAt",
                    "TIME",
                    "By",
                    "BY",
                    "Verdict",
                    "VERDICT",
                    "Changes",
                    "CHANGES",
                    "Images",
                    "IMAGES",
                    "Commit",
                    "COMMIT",
                    "Subject",
                    "SUBJECT",
                    "Message",
                    "MESSAGE",
                    "Note",
                    "NOTE"));

    private StackReleases() {}

    /// Returns the command `stack history`, which lists a stack's recorded deployments.
    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new StackReleases());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        String stack = StackNames.resolve(arguments, session);
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (ReleaseView release : session.engine().releases(stack).releases()) {
            long target = release.returnsTo();
            Map<String, @Nullable Object> row = new HashMap<>();
            row.put("Release", Long.toString(release.releaseNumber()));
            row.put("CreatedAt", release.createdAt().replaceFirst("\\.[0-9]+", ""));
            row.put("By", release.author());
            row.put("Verdict", release.verdict());
            row.put("Changes", formatImages(release, release.changed(), arguments.isOn("no-trunc")));
            row.put(
                    "Images",
                    formatImages(release, new TreeSet<>(release.images().keySet()), true));
            putSource(release.source(), arguments.isOn("no-trunc"), row);
            String marks = (target > 0 ? "(returns to " + target + ") " : "")
                    + (release.isAbandoned() ? "(undone by a rollback) " : "");
            row.put("Note", (marks + release.cause()).strip());
            rows.add(row);
        }
        session.out().print(LISTING.render(arguments.text("format"), rows));
        return 0;
    }

    /// Adds a release's commit, subject and message to its row. Uncommitted changes get the mark `dirty`.
    private static void putSource(ReleaseView.Source source, boolean isWhole, Map<String, @Nullable Object> row) {
        String commit = isWhole ? source.commit() : "%.7s".formatted(source.commit());
        String mark = commit.isEmpty() ? "dirty" : "-dirty";
        row.put("Commit", source.isDirty() ? commit + mark : commit);
        for (String field : List.of("Subject", "Message")) {
            row.put(field, isWhole ? source.text(field) : Text.truncate(source.text(field), TEXT_LENGTH_MAX));
        }
    }

    /// Formats services of a recorded deployment as `name=image`.
    ///
    /// @param isWhole whether to show all services and full digests
    private static String formatImages(ReleaseView release, Collection<String> services, boolean isWhole) {
        Map<String, String> images = release.images();
        String text = services.stream()
                .limit(isWhole ? services.size() : CHANGES_SHOWN)
                .map(name -> name + (images.containsKey(name) ? "=" + images.get(name) : " removed"))
                .collect(Collectors.joining(", "));
        int more = services.size() - CHANGES_SHOWN;
        return isWhole
                ? text
                : text.replaceAll("@sha256:(\\w{8})\\w+", "@$1") + (more > 0 ? " and " + more + " more" : "");
    }
}
