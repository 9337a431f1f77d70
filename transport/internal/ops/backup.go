package ops

import (
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/response"
)

const backupType = "application/octet-stream"

// backup streams a backup. After a failure past the first byte it drops the connection, so that the client sees that the backup
// is incomplete.
func (o *Ops) backup(w http.ResponseWriter, r *http.Request) {
	body := response.NewStream(w, backupType, nil)
	body.Allowed = func() error { return o.backend.Keys.StillValid(engine.CallerFrom(r.Context()).Identity) }

	entry, err := o.beginAudit(r, "")
	if err == nil {
		if refusal := o.intercept.Allow(r.Context(), callOf(r)); refusal != nil {
			o.backend.Keys.End(entry, problemOf(refusal).Status, "")
			const done = false
			fail(w, r, done, refusal)
			return
		}
		err = o.backend.Backup(r.Context(), body)
	}
	switch {
	case err == nil:
		o.backend.Keys.End(entry, http.StatusOK, "")
		o.log.Info("usher: a backup was made", "bytes", body.Bytes)
	case body.Bytes > 0:
		body.BreakOff(o.log, r, "usher: a backup was not completed", err)
	default:
		o.log.Warn("usher: a backup failed", "err", err)
		failure := problem.Unavailable(err)
		o.backend.Keys.End(entry, failure.Status, "")
		failure.Detail = problem.Trimmed(err) // operators may see every error
		failure.Write(w, "")
	}
}
