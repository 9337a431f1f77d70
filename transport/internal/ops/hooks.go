package ops

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/request"
)

// hookRoutes adds the operator's routes for dead letters: webhook messages that could not be delivered. They can be listed, retried
// or dropped.
func (o *Ops) hookRoutes(mux *Mux) {
	e := o.backend.Engine
	mux.HandleFunc("GET /hooks/failed", read(o, writeTimeout, pageQuery[engine.FailedMessageQuery], e.Admin().FailedMessages))
	mux.HandleFunc("POST /hooks/retry", o.changeMessages(e.Admin().RetryMessages))
	mux.HandleFunc("POST /hooks/drop", o.changeMessages(e.Admin().DropMessages))
}

// counted is the response to a change of n messages.
func counted(n int) map[string]int { return map[string]int{"messages": n} }

// changeMessages makes the handler that applies change to the messages which the request's body selects. Sending the same request
// again changes nothing more.
func (o *Ops) changeMessages(change func(context.Context, engine.FailedMessageChoice) (int, error)) http.HandlerFunc {
	return o.write(writeTimeout, func(w http.ResponseWriter, r *http.Request) (action, error) {
		body := jsonBody(w, r)
		which := messageChoiceIn(body)
		return action{do: shownAs(counted, operation(o, r, which, change))}, body.Done()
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
