package ops

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/request"
)

// hookRoutes adds the operator's routes for dead letters: webhook messages that could not be delivered. They can be listed, retried
// or dropped. An application's own engine may not support that.
func (o *Ops) hookRoutes(mux *Mux) {
	b := o.backend
	if b.FailedMessages == nil || b.RetryMessages == nil || b.DropMessages == nil {
		return
	}
	mux.HandleFunc("GET /hooks/failed", list(b.FailedMessages))
	mux.HandleFunc("POST /hooks/retry", o.changeMessages(b.RetryMessages))
	mux.HandleFunc("POST /hooks/drop", o.changeMessages(b.DropMessages))
}

// messageChange is RetryMessages or DropMessages.
type messageChange[Result any] = func(context.Context, engine.FailedMessageChoice) (Result, error)

// counted wraps a change so that it returns {"messages": n}, the number of messages that it has changed. It returns nil if change is
// nil.
func counted(change messageChange[int]) messageChange[map[string]int] {
	if change == nil {
		return nil
	}
	return func(ctx context.Context, which engine.FailedMessageChoice) (map[string]int, error) {
		n, err := change(ctx, which)
		return map[string]int{"messages": n}, err
	}
}

// changeMessages makes the handler that applies change to the messages which the request's body selects. Sending the same request
// again changes nothing more.
func (o *Ops) changeMessages(change messageChange[int]) http.HandlerFunc {
	return o.write(writeTimeout, func(w http.ResponseWriter, r *http.Request) (action, error) {
		body := jsonBody(w, r)
		which := messageChoiceIn(body)
		return action{do: func(ctx context.Context) (any, error) { return counted(change)(ctx, which) }}, body.Done()
	})
}

// messageChoiceIn reads {"message_ids":["msg_…"]} or {"all":true}. Either may have "hook":0, which limits it to one webhook.
func messageChoiceIn(body *request.Fields) engine.FailedMessageChoice {
	which := engine.FailedMessageChoice{All: body.Flag("all", false)}
	if body.Has("message_ids") {
		which.MessageIDs = body.Texts("message_ids")
	}
	if body.Has("hook") {
		which.Hook = new(int(body.Integer("hook", 0, 1000))) // the engine checks that this webhook exists
	}
	return which
}
