package io.panal.http;

import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.util.List;
import java.util.stream.Stream;

/// Decodes HTTP requests, and rejects a request with an ambiguous body length to prevent request smuggling.
///
/// The cause of the rejection is a [FramingException], and no further input is read. Netty would read
/// `gzip, chunked` as `chunked` and ignore `gzip`. If a proxy interprets the header differently, an attacker could
/// smuggle a request past the proxy. Source: RFC 9112, sections 6.1 and 6.3.
class RequestDecoder extends HttpRequestDecoder {
    RequestDecoder(HttpDecoderConfig configuration) {
        super(configuration);
    }

    /// Validates the `Transfer-Encoding` header as a side effect. Netty calls this hook after reading the headers
    /// and before determining the body's length.
    @Override
    protected boolean isContentAlwaysEmpty(HttpMessage request) {
        List<String> fields = request.headers().getAll(HttpHeaderNames.TRANSFER_ENCODING);
        if (!fields.isEmpty()) {
            validateTransferEncoding(request, fields);
        }
        return super.isContentAlwaysEmpty(request);
    }

    /// Rejects any `Transfer-Encoding` other than a single `chunked` in HTTP/1.1 without `Content-Length`, to
    /// prevent request smuggling.
    private static void validateTransferEncoding(HttpMessage request, List<String> fields) {
        List<String> codings = fields.stream()
                .flatMap(field -> Stream.of(field.split(",", -1)))
                .map(String::strip)
                .toList();
        for (String coding : codings) {
            if (!HttpHeaderValues.CHUNKED.contentEqualsIgnoreCase(coding)) {
                throw new FramingException(
                        HttpResponseStatus.NOT_IMPLEMENTED,
                        "unsupported transfer encoding: \"%s\"; send the body chunked or with its Content-Length"
                                .formatted(coding));
            }
        }
        if (codings.size() > 1) {
            throw new FramingException(HttpResponseStatus.BAD_REQUEST, "the body is chunked more than once");
        }
        if (request.headers().contains(HttpHeaderNames.CONTENT_LENGTH)) {
            throw new FramingException(
                    HttpResponseStatus.BAD_REQUEST, "Transfer-Encoding and Content-Length exclude each other");
        }
        if (!request.protocolVersion().equals(HttpVersion.HTTP_1_1)) {
            throw new FramingException(HttpResponseStatus.BAD_REQUEST, "Transfer-Encoding needs HTTP/1.1");
        }
    }
}
