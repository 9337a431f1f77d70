package ops

import (
	"context"
	"log/slog"
	"net/http"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/scope"
)

// Routes returns the operations that admins also have under /v1/admin, for a back office. Whatever changes the cluster itself is
// left out, so that it takes more than a stolen key. checkup may be nil. trustsCallers says that callers without a key have full
// access.
func Routes(b *backend.Backend, log *slog.Logger, checkup func(context.Context) any, trustsCallers bool) []dispatch.Route {
	o := &Ops{backend: b, log: log} // without an interceptor, since Define runs it
	count := func(n int) dispatch.Response { return dispatch.OK(counted(n)) }
	return []dispatch.Route{
		forAdmins("GET", "/doctor", dispatch.ReadNothing, func(ctx context.Context, _ dispatch.None) (any, error) {
			if checkup == nil {
				return nil, &problem.Problem{Kind: problem.NotFound, Detail: "the application that embeds this server has no go-live checks"}
			}
			return checkup(ctx), nil
		}),
		forAdmins("GET", "/cluster", dispatch.ReadNothing, func(ctx context.Context, _ dispatch.None) (*engine.ClusterView, error) {
			ctx, cancel := context.WithTimeout(ctx, statusTimeout)
			defer cancel()
			return b.Engine.Admin().ClusterStatus(ctx)
		}),
		forAdmins("GET", "/backup/status", dispatch.ReadNothing, func(context.Context, dispatch.None) (engine.BackupStatus, error) {
			return b.Engine.BackupStatus(), nil
		}),
		dispatch.Define("GET", "/v1/admin/backup", access.Govern, guardBackup(trustsCallers), dispatch.ReadNothing, o.streamBackup, dispatch.AsIs).Long(),
		forAdmins("GET", "/payments/open", readPage[engine.PaymentQuery], b.Engine.OpenPayments).Costly(),
		forAdmins("POST", "/payments/end", readEndPayment, b.Engine.Admin().EndPayment),
		forAdmins("GET", "/hooks/failed", readPage[engine.FailedMessageQuery], b.Engine.Admin().FailedMessages).Costly(),
		dispatch.Define("POST", "/v1/admin/hooks/retry", access.Govern, scope.None, readMessageChoice, b.Engine.Admin().RetryMessages, count),
		dispatch.Define("POST", "/v1/admin/hooks/drop", access.Govern, scope.None, readMessageChoice, b.Engine.Admin().DropMessages, count),
	}
}

const statusTimeout = 10 * time.Second

func forAdmins[In, Out any](method, path string, read func(*dispatch.Request) In, call func(context.Context, In) (Out, error)) dispatch.Route {
	return dispatch.Define(method, "/v1/admin"+path, access.Govern, scope.None, read, call, dispatch.OK)
}

// guardBackup demands a credential, because a backup contains the keys that sign tickets and tokens. If the server trusts callers
// without a key, anybody can create a credential, so everybody is refused.
func guardBackup(trustsCallers bool) func(*dispatch.Request, dispatch.None) error {
	return func(r *dispatch.Request, _ dispatch.None) error {
		switch {
		case trustsCallers:
			return &problem.Problem{Kind: problem.Forbidden, Detail: "this server trusts callers without a key, so it serves backups only on the operations listener"}
		case r.Caller.Identity == nil:
			return &problem.Problem{Kind: problem.Forbidden, Detail: "a backup needs an admin's key or session, or the operations listener"}
		}
		return nil
	}
}

func (o *Ops) streamBackup(context.Context, dispatch.None) (dispatch.Response, error) {
	return dispatch.Response{Type: backupType, Stream: func(w http.ResponseWriter, r *http.Request) error {
		if r.Method == http.MethodHead {
			w.Header().Set("Content-Type", backupType)
			return nil
		}
		o.backup(w, r)
		return nil
	}}, nil
}

func readPage[Query engine.PaymentQuery | engine.FailedMessageQuery](c *dispatch.Request) Query {
	after, limit := c.Query().Page()
	return Query(engine.PaymentQuery{After: after, Limit: limit})
}

func readEndPayment(c *dispatch.Request) engine.EndPaymentRequest {
	c.IdempotencyKey() // checked, but not used: a retry changes nothing
	end := endPaymentIn(c.Body())
	c.Because(end.Reason)
	return end
}

func readMessageChoice(c *dispatch.Request) engine.FailedMessageChoice {
	c.IdempotencyKey() // only the request's attempt uses it
	return messageChoiceIn(c.Body())
}
