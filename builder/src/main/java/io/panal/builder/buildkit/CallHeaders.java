package io.panal.builder.buildkit;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/// The headers of a client's call.
///
/// @param build   id of the build that the call belongs to; may be empty
/// @param session id of the session, if the call opens one
/// @param key     see [BuildSession]
record CallHeaders(String build, String session, String key) {
    private static final Context.Key<CallHeaders> CURRENT =
            Context.keyWithDefault("headers", new CallHeaders("", "", ""));

    /// The headers of the call that this thread has begun to answer.
    static CallHeaders current() {
        return CURRENT.get();
    }

    /// Stores the headers for [#current].
    static final class Interceptor implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            CallHeaders all = new CallHeaders(
                    headerOrEmpty(headers, "buildkit-controlapi-buildid"),
                    headerOrEmpty(headers, "x-docker-expose-session-uuid"),
                    headerOrEmpty(headers, "x-docker-expose-session-sharedkey"));
            return Contexts.interceptCall(Context.current().withValue(CURRENT, all), call, headers, next);
        }

        private static String headerOrEmpty(Metadata headers, String name) {
            String value = headers.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
            return value == null ? "" : value;
        }
    }
}
