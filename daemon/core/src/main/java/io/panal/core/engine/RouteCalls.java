package io.panal.core.engine;

import io.panal.api.model.Certificate;
import io.panal.api.model.Label;
import io.panal.api.reason.RequestText;
import io.panal.api.reason.RouteCheckText;
import io.panal.api.route.CertificateSource;
import io.panal.api.text.Printable;
import io.panal.core.manager.control.Command;
import io.panal.core.route.CertificatePlan;
import io.panal.core.route.HostCertificates;
import io.panal.core.store.View;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Handles `/panal/routes`: GET lists `RouteStatus`, `GET /panal/routes/authority` returns the root CA certificate
/// for private hostnames, and `POST /panal/routes/HOST/renew` requests a new certificate at once. Docker has no
/// such routes.
final class RouteCalls {
    private RouteCalls() {}

    /// Responds with the root CA certificate for private hostnames, or with 404 before the first route exists.
    static ApiResult caCertificate(View view) {
        return view.issuer()
                .map(issuer -> ApiResult.HttpResult.json(200, Map.of("Certificate", issuer.rootCertificate())))
                .orElseGet(() -> ApiResult.HttpResult.error(404, RouteCheckText.NO_CA_BEFORE_FIRST_ROUTE.format()));
    }

    /// Asks the leader to renew a hostname's TLS certificate at once, which may be a wildcard. Fails unless Panal
    /// manages that certificate.
    static ApiResult renewCertificate(String host, View view) {
        Optional<CertificatePlan.Job> job = HostCertificates.of(view).find(host);
        if (job.isEmpty()) {
            return ApiResult.HttpResult.error(404, RequestText.NO_ROUTE_FOR_HOST.format(Printable.line(host, 253)));
        }
        Certificate present = job.get().present();
        return switch (job.get().source()) {
            case CertificateSource.None(String reason) -> ApiResult.HttpResult.error(409, reason);
            case CertificateSource.UserSupplied _ ->
                ApiResult.HttpResult.error(
                        409, RequestText.HOST_HAS_OWN_CERTIFICATE.format(present.host(), Label.HTTPS_CERTIFICATE));
            case CertificateSource.PrivateCa _, CertificateSource.Acme _ ->
                new ApiResult.Submit(
                        new Command.StoreCertificates(List.of(present.withImmediateRenewal()), List.of()),
                        _ -> ApiResult.HttpResult.empty(204));
        };
    }
}
