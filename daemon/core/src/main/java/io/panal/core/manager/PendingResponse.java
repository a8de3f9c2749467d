package io.panal.core.manager;

import io.panal.core.manager.ManagerEvent.Asked;
import io.panal.core.manager.control.Response;
import java.util.List;

/// A response that is withheld until the batch with the request's changes is committed.
record PendingResponse(Asked event, Response response) {
    /// Returns the ID that correlates this response with the client's command.
    long requestId() {
        return event.request();
    }

    static void failAll(List<PendingResponse> responses, Response errorResponse, List<ManagerEffect> effects) {
        responses.forEach(waiting -> effects.add(new ManagerEffect.Reply(waiting.requestId(), errorResponse)));
    }

    /// Sends the pending responses, and sets the current state version in each successful response.
    static void replyAll(List<PendingResponse> responses, long version, List<ManagerEffect> effects) {
        for (PendingResponse waiting : responses) {
            Response response = switch (waiting.response()) {
                case Response.Done(String id, long _, List<String> warnings) ->
                    new Response.Done(id, version, warnings);
                case Response other -> other;
            };
            effects.add(new ManagerEffect.Reply(waiting.requestId(), response));
        }
    }
}
