package io.panal.api.reason;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Lists the kinds of all tables.
public final class ReasonKinds {
    private static final List<ReasonKind> ALL = Stream.<ReasonKind[]>of(
                    AccessText.values(),
                    AddressText.values(),
                    CommonText.values(),
                    ComposeText.values(),
                    ConflictText.values(),
                    ControlText.values(),
                    CronText.values(),
                    DataText.values(),
                    DecisionText.values(),
                    DeploymentText.values(),
                    DifferenceText.values(),
                    DurationText.values(),
                    EditorText.values(),
                    EnvironmentText.values(),
                    ForecastText.values(),
                    HostText.values(),
                    KeeperText.values(),
                    KeyText.values(),
                    LabelText.values(),
                    LeaderText.values(),
                    MemberText.values(),
                    MembershipText.values(),
                    NetworkText.values(),
                    NodeText.values(),
                    PlacementText.values(),
                    PlanText.values(),
                    PreflightText.values(),
                    PullText.values(),
                    RecoveredText.values(),
                    RefusalText.values(),
                    RequestText.values(),
                    RightsText.values(),
                    RouteCheckText.values(),
                    RouteText.values(),
                    RuntimeText.values(),
                    ServiceCheckText.values(),
                    ServiceText.values(),
                    SpecText.values(),
                    StandbyText.values(),
                    StateText.values(),
                    SwarmText.values(),
                    TaskText.values(),
                    TraefikText.values(),
                    UpdateText.values(),
                    VolumeCheckText.values(),
                    VolumeCommandText.values(),
                    VolumeForecastText.values(),
                    VolumeText.values(),
                    VolumeWaitText.values(),
                    Remedy.values())
            .flatMap(Stream::of)
            .toList();

    private static final Map<String, ReasonKind> BY_NAME = new TreeMap<>();

    static {
        ALL.forEach(kind -> BY_NAME.put(kind.name(), kind));
    }

    private ReasonKinds() {}

    /// Returns all kinds, table by table.
    public static List<ReasonKind> all() {
        return ALL;
    }

    /// Returns the kind with this name; empty if this release has none.
    static Optional<ReasonKind> find(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }
}
