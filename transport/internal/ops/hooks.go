package ops

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/request"
)

func (o *Ops) hookRoutes(mux *Mux) {
	e := o.backend.Engine
	mux.HandleFunc("GET /hooks/failed", read(o, writeTimeout, pageQuery[engine.FailedMessageQuery], e.Admin().FailedMessages))
	mux.HandleFunc("POST /hooks/retry", o.changeMessages(e.Admin().RetryMessages))
	mux.HandleFunc("POST /hooks/drop", o.changeMessages(e.Admin().DropMessages))
}

func counted(n int) map[string]int { return map[string]int{"messages": n} }

func (o *Ops) changeMessages(change func(context.Context, engine.FailedMessageChoice) (int, error)) http.HandlerFunc {
	return o.write(writeTimeout, func(w http.ResponseWriter, r *http.Request) (action, error) {
		body := jsonBody(w, r)
		which := messageChoiceIn(body)
		return action{do: shownAs(counted, operation(o, r, which, change))}, body.Done()
	})
}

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
