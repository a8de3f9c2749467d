package io.panal.proxy.certificates;

import io.panal.api.model.Certificate;
import io.panal.api.model.Condition;
import io.panal.api.model.Dashboard;
import io.panal.api.model.Secret;
import io.panal.api.reason.RuntimeText;
import io.panal.core.manager.control.Response;
import io.panal.core.route.HostCertificates;
import io.panal.core.store.View;
import io.panal.kernel.crypto.Pem;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Makes the checks of the dashboard's certificate for which `core` would have to parse certificates.
public final class DashboardCertificates {
    private DashboardCertificates() {}

    /// Returns the rejection if the user's certificate does not fit the dashboard's name.
    public static Optional<Response> validate(Dashboard dashboard, View view) {
        Optional<Secret> secret = view.secretNamed(dashboard.certificate());
        try {
            if (secret.isPresent()) {
                var _ = UserCertificates.read(secret.get(), dashboard.name());
            }
            return Optional.empty();
        } catch (IOException wrong) {
            return Optional.of(new Response.Refused(String.valueOf(wrong.getMessage())));
        }
    }

    /// Returns a warning if workers hold the key of a route's certificate that is valid for the dashboard's name.
    public static Optional<Condition> findExposure(Dashboard dashboard, View view) {
        if (view.managers().size() == view.nodes().size()) {
            return Optional.empty();
        }
        List<String> covering = view.certificates().all().stream()
                .filter(certificate ->
                        !certificate.host().equals(dashboard.name()) && covers(certificate, dashboard.name()))
                .map(Certificate::host)
                .toList();
        if (covering.isEmpty()) {
            return Optional.empty();
        }
        return covering.stream()
                .filter(HostCertificates.of(view).needed()::containsKey)
                .findFirst()
                .map(host -> Condition.warning(
                                Condition.Kind.CERTIFICATES,
                                RuntimeText.DASHBOARD_KEY_EXPOSED.format(host, dashboard.name()),
                                RuntimeText.RENAME_DASHBOARD.format(dashboard.name()))
                        .withSubject("dashboard"));
    }

    /// Returns whether a stored certificate is valid for a name. Only a user's certificate has several names.
    private static boolean covers(Certificate certificate, String name) {
        Optional<Certificate.Issued> issued = certificate.issued();
        if (issued.isEmpty() || !issued.get().renewal().equals(Certificate.Renewal.NEVER)) {
            return certificate.host().equals(name.replaceFirst("^[^.]+", "*"));
        }
        try {
            return CertificateChains.covers(Pem.certificates(issued.get().pem()).getFirst(), name);
        } catch (IOException impossible) {
            throw new IllegalStateException("a validated certificate is unreadable: " + certificate.host(), impossible);
        }
    }
}
