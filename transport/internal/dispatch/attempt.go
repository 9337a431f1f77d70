package dispatch

import (
	"crypto/sha256"
	"net/http"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/request"
)

// An operator's write runs as an attempt in the directory, so that its rejection is final even if the engine's method takes no
// idempotency key. The frequent writes of a sale do without: their methods store rejections in the event's own log.

type attemptNote struct {
	route     *Route            // nil for a request that bypasses Serve
	body      string            // its hash
	rejection error             // see RejectInAttempt
	end       func(error) error // nil unless an attempt has begun
}

// Replaces marks a write that overwrites what its path names, and whose engine method would do so again for a retry. A late attempt
// is then rejected if another request has changed the same path since.
func (t Route) Replaces() Route {
	t.replaces = true
	return t
}

// Remembered makes the rejections of an unaudited route final, as those of audited routes are.
func (t Route) Remembered() Route {
	t.remembered = true
	return t
}

// Expires marks a write whose stray effect, such as a hold, ends by itself. Its rejections need not be final.
func (t Route) Expires() Route {
	t.expires = true
	return t
}

// rejectUncalled gives an interceptor's rejection the outcome of the whole request, since another attempt may have passed the
// interceptor, or may still do so. Only the engine's method could ask an event's log about that.
func (r *Request) rejectUncalled(rejection error) error {
	route := r.attempt.route
	if route == nil || route.expires || r.validKey() == "" || !looksFinal(rejection) {
		return rejection
	}
	if !r.runsAsAttempt() {
		return &lateError{rejection, engine.OutcomeUnknown}
	}
	r.attempt.rejection = rejection
	return r.beginAttempt()
}

// looksFinal is false for the errors that are documented to say nothing about other attempts.
func looksFinal(err error) bool {
	doc, _ := problemOf(err)
	isAboutCaller := slices.Contains([]int{http.StatusUnauthorized, http.StatusForbidden, http.StatusTooManyRequests}, doc.Status)
	return doc.Status/100 == 4 && !doc.Retryable && !isAboutCaller
}

// runsAsAttempt is false once a route has called SkipAudit, as for a dry run.
func (r *Request) runsAsAttempt() bool {
	route := r.attempt.route
	return route != nil && (route.remembered || route.audited && !route.carriesAudit && r.audit.enabled)
}

func (r *Request) remembersRejection() bool { return r.runsAsAttempt() && r.validKey() != "" }

// RejectInAttempt is for a rejection before the body is read whose cause may pass. If the request's rejections are remembered, it
// returns nil, and err takes the place of the engine's method. Otherwise it returns err.
func (r *Request) RejectInAttempt(err error) error {
	if !r.remembersRejection() {
		return err
	}
	r.attempt.rejection = err
	return nil
}

// validKey returns "" for an invalid idempotency key, which a route that takes one rejects by itself.
func (r *Request) validKey() string {
	key, err := request.IdempotencyKey(r.Header)
	if err != nil {
		return ""
	}
	return key
}

func noteBody[Text string | []byte](r *Request, body Text) {
	if r.remembersRejection() {
		hash := sha256.Sum256([]byte(body))
		r.attempt.body = string(hash[:])
	}
}

func (r *Request) beginAttempt() (err error) {
	if !r.runsAsAttempt() || r.Backend.Node == nil {
		return r.attempt.rejection
	}
	conditions := strings.Join(r.Header.Values("If-Match"), ",")
	write := serving.Write{Fields: []string{r.Method, r.URL.Path, r.URL.RawQuery, conditions, r.attempt.body}}
	if r.attempt.route.replaces {
		write.Replaces = r.URL.Path
	}
	write.EventID = r.changedEvent()
	r.ctx, r.attempt.end, err = r.Backend.Node.BeginAttempt(r.Context(), r.validKey(), write)
	if err == nil && r.attempt.rejection != nil {
		return r.endAttempt(r.attempt.rejection)
	}
	return err
}

// changedEvent returns the event or stock in the request's path, unless the request deletes it.
func (r *Request) changedEvent() string {
	if r.Method == http.MethodDelete && strings.HasSuffix(r.Resource.Pattern, "{event_id}") {
		return ""
	}
	for i, name := range r.Resource.Params {
		if name == "event_id" || name == "stock_id" {
			return r.params[i]
		}
	}
	return ""
}

// endAttempt takes the error of the engine's method, which may be nil, and returns the one to respond with.
func (r *Request) endAttempt(err error) error {
	if r.attempt.end == nil {
		return err
	}
	return r.attempt.end(err)
}
