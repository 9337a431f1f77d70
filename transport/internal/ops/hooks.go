package ops

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
)

// hookRoutes adds the routes for dead-lettered webhook messages. An application's own engine may have none.
func (o *Ops) hookRoutes(mux *http.ServeMux) {
	e := o.engine
	failed := backend.Method(e, "FailedMessages", e.Core.FailedMessages)
	retry := backend.Method(e, "RetryMessages", e.Core.RetryMessages)
	drop := backend.Method(e, "DropMessages", e.Core.DropMessages)
	if failed == nil || retry == nil || drop == nil {
		return
	}
	mux.HandleFunc("GET /hooks/failed", list(failed))
	mux.HandleFunc("POST /hooks/retry", o.changeMessages(retry))
	mux.HandleFunc("POST /hooks/drop", o.changeMessages(drop))
}

// changeMessages reads {"message_ids":["msg_…"]} or {"all":true}. Either may have "hook":0, which limits it to one
// webhook. The response is how many messages were changed. A retry changes nothing.
func (o *Ops) changeMessages(change func(context.Context, engine.FailedMessageChoice) (int, error)) http.HandlerFunc {
	return o.write(writeTimeout, func(w http.ResponseWriter, r *http.Request) (action, error) {
		body := jsonBody(w, r)
		which := engine.FailedMessageChoice{All: body.Flag("all", false)}
		if body.Has("message_ids") {
			which.MessageIDs = body.Texts("message_ids")
		}
		if body.Has("hook") {
			which.Hook = new(int(body.Integer("hook", 0, 1000))) // the engine knows how many there are
		}
		return action{do: func(ctx context.Context) (any, error) {
			n, err := change(ctx, which)
			return map[string]int{"messages": n}, err
		}}, body.Done()
	})
}
