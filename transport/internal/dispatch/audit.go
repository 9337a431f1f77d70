package dispatch

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"net/url"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/internal/auditlog"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// The audit log records what operators change: who did it, from where, and why. An entry is begun before the engine is called, and
// completed with the response's status. This file decides what a request's entry says.

// auditNote collects what a request's entry in the audit log will say.
type auditNote struct {
	enabled   bool   // the request gets an entry
	reason    string // from the body; if it is "", the header's reason is used
	privilege string // set by Uses
	details   string // fields of the body, encoded as a query
	mayCarry  bool   // see Route.CarriesAudit

	effect *auditlog.Effect // nil unless the request is about a booking

	// Once the entry is begun, one of these is set.
	number  uint32
	carried access.Carried
}

// ReasonHeader says why an operator does something, for the audit log. Bodies with a field for the reason need no header.
const ReasonHeader = "Usher-Reason"

const maxReason = 1000 // characters

// Because sets the reason for the audit log, in place of the header's.
func (r *Request) Because(reason string) { r.audit.reason = reason }

// Reason returns the header's reason, for a call that writes its own entry in the audit log.
func (r *Request) Reason() string {
	reason, err := readReason(r.Header)
	r.Reject(err)
	return reason
}

// SkipAudit leaves a request out of the audit log, because it changes nothing.
func (r *Request) SkipAudit() { r.audit.enabled = false }

// These are the privileges that [Request.Uses] can record.
const (
	ExternalPayment = "external_payment"
	LongHold        = "long_hold"
	StaffTicket     = "staff_ticket"
	CheckIn         = "check_in"
	Override        = "override"
	SignIn          = "sign_in"
)

// Uses records in the audit log that the request uses an operator's privilege. Some routes are open to buyers, but have options that need
// an operator, such as a very long hold. The route calls Uses when a request has one of these options. For a buyer, Uses does nothing,
// because the request is refused.
func (r *Request) Uses(privilege string) {
	if identity := r.Caller.Identity; identity == nil || identity.Role != access.Buyer {
		r.audit.enabled = true
		r.audit.privilege = privilege
	}
}

// AuditDetails adds fields of the body to the request's entry in the audit log. They are appended to the logged URL as query parameters, so
// that a search of the log finds them.
//
// The log retains two kinds of entries separately: changes, and the routine uses of a privilege that [Request.Uses] records. That way the
// many routine entries cannot push out the changes. An entry with details is always retained as a change.
func (r *Request) AuditDetails(fields url.Values) { r.audit.details = fields.Encode() }

// Audited reports whether a decoded request must be recorded in the audit log.
func (r *Request) Audited() bool { return r.audit.enabled }

// needsOperator reports whether a write that needs this permission can be made only by operators. Signed is not such a permission: it is
// for the webhooks of payment providers, which authenticate themselves by a signature.
func needsOperator(permission access.Right) bool {
	return permission != Signed && !access.Buyer.May(permission)
}

// beginAudit begins the request's entry in the audit log, if it is audited.
func (r *Request) beginAudit() error {
	if !r.audit.enabled || r.Backend.Keys == nil {
		return nil
	}
	entry, err := r.auditEntry()
	if err != nil {
		return err
	}
	if strings.HasPrefix(r.URL.Path, "/v1/bookings/") {
		r.audit.effect = &auditlog.Effect{Request: r.keyHash()}
		r.ctx = r.audit.effect.Context(r.Context())
	}
	if r.audit.mayCarry {
		r.audit.carried = r.Backend.Keys.Carry(entry)
	}
	if r.audit.carried != nil {
		r.ctx = r.audit.carried.Context(r.Context())
		return nil
	}
	r.audit.number, err = r.Backend.Keys.Begin(r.Context(), entry)
	return err
}

// keyHash returns a short hash of the request's idempotency key, or "" if it has none. The key itself may be personal data.
func (r *Request) keyHash() string {
	key := r.input.idempotencyKey
	if key == "" {
		key, _ = request.IdempotencyKey(r.Header) // a route that takes a key has rejected an invalid one
	}
	if key == "" {
		return ""
	}
	sum := sha256.Sum256([]byte(key))
	return base64.RawURLEncoding.EncodeToString(sum[:9])
}

// auditEntry returns what the request's entry says.
func (r *Request) auditEntry() (access.AuditEntry, error) {
	target := r.URL
	privilege := r.audit.privilege
	if r.audit.details != "" {
		// The details go before the caller's own parameters, because a long action is truncated.
		target.RawQuery = strings.TrimSuffix(r.audit.details+"&"+target.RawQuery, "&")
		privilege = "" // the entry is retained as a change, and not as a routine use
	}
	entry := access.AuditEntry{Action: r.Method + " " + target.RequestURI(), Reason: r.audit.reason, Privilege: privilege}
	return withCaller(r.Caller, r.Header, entry)
}

// endAudit completes the entry of a request that has succeeded.
func (r *Request) endAudit(res *Response) {
	if r.audit.carried == nil {
		r.Backend.Keys.EndNote(r.audit.number, res.Status, res.Location, r.audit.effect.Note())
		return
	}
	r.audit.carried.EndNote(res.Status, res.Location, r.audit.effect.Note())
	r.awaitAudit()
}

// failAudit completes the entry of a request that has failed with err.
func (r *Request) failAudit(err error) {
	carried := r.audit.carried
	if r.audit.number == 0 && carried == nil {
		return
	}
	status, rejected := auditResult(err)
	switch {
	case carried == nil && rejected:
		r.Backend.Keys.Reject(r.audit.number, status)
	case carried == nil:
		r.Backend.Keys.EndNote(r.audit.number, status, "", r.audit.effect.Note())
	case rejected:
		carried.Reject(status)
	default:
		carried.EndNote(status, "", r.audit.effect.Note())
	}
	if carried != nil && status < http.StatusInternalServerError { // otherwise the cluster may be down, and the caller has waited enough
		r.awaitAudit()
	}
}

// awaitAudit waits until the request's carried entry is in a log.
func (r *Request) awaitAudit() {
	if !r.audit.carried.Stored() {
		if t := r.held.turn; t != nil {
			t.Pause()
		}
		r.audit.carried.Wait()
	}
}

// auditResult returns the status of a failed request, and whether it has certainly changed nothing.
func auditResult(err error) (status int, rejected bool) {
	const applied = false // the engine's method has not reported a success
	doc, err := problemOf(err)
	return doc.Status, Outcome(http.MethodPost, applied, doc.Status, err) == engine.OutcomeNotApplied
}

// BeginAudit records what the caller in ctx is about to do, and returns the entry's number for [access.Access.End]. If e has no
// reason, it gets the reason in the header. If audit is nil, nothing is recorded and the number is 0.
func BeginAudit(ctx context.Context, audit *access.Access, h request.Header, e access.AuditEntry) (uint32, error) {
	if audit == nil {
		return 0, nil
	}
	e, err := withCaller(engine.CallerFrom(ctx), h, e)
	if err != nil {
		return 0, err
	}
	return audit.Begin(ctx, e)
}

// withCaller completes an entry with its caller and, unless it has a reason, with the reason in the header.
func withCaller(caller engine.Caller, h request.Header, e access.AuditEntry) (_ access.AuditEntry, err error) {
	if e.Reason == "" {
		e.Reason, err = readReason(h)
	}
	e.HolderID = caller.Holder
	if caller.Address.IsValid() {
		e.Address = caller.Address.String()
	}
	if identity := caller.Identity; identity != nil {
		e.KeyID, e.Name = identity.KeyID, identity.Name
	}
	return e, err
}

// readReason returns the reason in ReasonHeader. Characters outside ASCII are sent percent-encoded, as RFC 8187 text.
func readReason(h request.Header) (string, error) {
	const maxEncoded = len("%XX")*maxReason + len("UTF-8''")
	text, err := request.HeaderText(h, ReasonHeader, maxEncoded)
	if err != nil {
		return "", err
	}
	if encoded, ok := cutRFC8187(text); ok {
		text, err = url.PathUnescape(encoded)
		if err != nil {
			return "", problem.BadField(ReasonHeader, "begins as RFC 8187 text, but "+err.Error())
		}
	}
	return strings.ToValidUTF8(text, ""), nil
}
