package io.panal.proxy.certificates;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ProtocolException;
import java.net.URL;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.function.Consumer;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.connector.DefaultConnection;
import org.shredzone.acme4j.connector.HttpConnector;

/// An acme4j connection that limits the size of responses, because responses are read into the leader's memory.
final class LimitedConnection extends DefaultConnection {
    /// Limits a response of the ACME CA. A certificate chain has only a few kilobytes.
    private static final long RESPONSE_BYTES_MAX = 256 << 10;

    LimitedConnection(HttpConnector connector) {
        super(connector);
    }

    @Override
    protected void sendRequest(Session session, URL url, Consumer<HttpRequest.Builder> content) throws IOException {
        HttpRequest.Builder request = httpConnector.createRequestBuilder(url).header("Accept-Encoding", "identity");
        content.accept(request);
        try {
            lastResponse = httpClient.send(
                    request.build(), BodyHandlers.limiting(BodyHandlers.ofInputStream(), RESPONSE_BYTES_MAX));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while the CA responded");
        }
        if (lastResponse.headers().allValues("Content-Encoding").stream()
                .anyMatch(encoding -> !encoding.equals("identity"))) {
            lastResponse.body().close();
            throw new ProtocolException("its response is compressed, although Panal has not asked for that");
        }
    }
}
