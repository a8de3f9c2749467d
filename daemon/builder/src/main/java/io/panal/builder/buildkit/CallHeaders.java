package io.panal.builder.buildkit;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/// The gRPC headers that associate a client's call with a build or a session.
///
/// @param build the ID of the call's build; may be empty
/// @param session the ID of the session that the call opens, if any
/// @param key the session's shared key, see [BuildSession]
record CallHeaders(String build, String session, String key) {
    /// The gRPC context key for the headers of the call being dispatched.
    private static final Context.Key<CallHeaders> CURRENT =
            Context.keyWithDefault("headers", new CallHeaders("", "", ""));

    /// Returns the headers of the gRPC call that the current thread is dispatching.
    static CallHeaders current() {
        return CURRENT.get();
    }

    /// Stores the headers of each incoming call in the gRPC context, for [#current].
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
