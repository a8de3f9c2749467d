package io.panal.api.request;

import io.panal.api.reason.RouteCheckText;
import io.panal.api.reason.ServiceCheckText;

/// The words by which a client knows the kind of a warning, because the Engine API's warnings are only strings.
public final class WarningMarks {
    /// Begins the warning that a route's new guards cannot reach every node's proxy.
    public static final String GUARDS_NOT_APPLIED =
            RouteCheckText.GUARDS_DO_NOT_REACH.wording().parse().prefix();

    /// Follows the name of a service that stays on an image made from Debian's packages.
    public static final String SUBSTITUTE_KEPT = ServiceCheckText.KEEPS_SUBSTITUTE.format("");

    private WarningMarks() {}
}
