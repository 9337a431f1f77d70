package ops

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/request"
)

// hooksEngine is an engine that shows and changes the messages that receivers of webhooks have refused.
type hooksEngine interface {
	FailedMessages(ctx context.Context, q engine.FailedMessageQuery) (engine.FailedMessagePage, error)
	RetryMessages(ctx context.Context, which engine.FailedMessageChoice) (int, error)
	DropMessages(ctx context.Context, which engine.FailedMessageChoice) (int, error)
}

// hookRoutes adds the routes for webhooks, if the engine has webhooks. The [Engine] of an embedder may have none.
func (o *Ops) hookRoutes(mux *http.ServeMux) {
	e, ok := backend.As[hooksEngine](o.engine, o.core)
	if !ok {
		return
	}
	mux.HandleFunc("GET /hooks/failed", listHandler(o, func(ctx context.Context, q engine.PaymentQuery) (engine.FailedMessagePage, error) {
		return e.FailedMessages(ctx, engine.FailedMessageQuery(q))
	}))
	mux.HandleFunc("POST /hooks/retry", withOperatorHeader(o.messagesHandler(e.RetryMessages)))
	mux.HandleFunc("POST /hooks/drop", withOperatorHeader(o.messagesHandler(e.DropMessages)))
}

// messagesHandler reads {"message_ids":["msg_…"]} or {"all":true}. Either may have "hook":0, which limits it to one
// webhook. The answer is how many messages were changed. Repeating the request changes nothing.
func (o *Ops) messagesHandler(do func(context.Context, engine.FailedMessageChoice) (int, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, _, err := request.ReadBodyNoQuery(w, r)
		if err != nil {
			o.writeProblem(w, err)
			return
		}
		which := engine.FailedMessageChoice{All: body.Flag("all", false)}
		if body.Has("message_ids") {
			which.MessageIDs = body.Texts("message_ids")
		}
		if body.Has("hook") {
			n := int(body.Integer("hook", 0, 1000)) // the engine knows how many there are
			which.Hook = &n
		}
		if err := body.Done(); err != nil {
			o.writeProblem(w, err)
			return
		}
		ctx, cancel := context.WithTimeout(r.Context(), paymentsWait)
		defer cancel()
		n, err := audited(o, r, "", func() (int, error) { return do(ctx, which) })
		if err != nil {
			o.writeProblem(w, err)
			return
		}
		_ = answer.JSON(w, http.StatusOK, struct { // a number cannot fail
			Messages int `json:"messages"`
		}{n})
	}
}
