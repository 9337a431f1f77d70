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

type auditNote struct {
	enabled   bool
	reason    string // from the body; if it is "", the header's reason is used
	privilege string
	details   string // fields of the body, encoded as a query
	mayCarry  bool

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

func (r *Request) SkipAudit() { r.audit.enabled = false }

const (
	ExternalPayment = "external_payment"
	LongHold        = "long_hold"
	StaffTicket     = "staff_ticket"
	CheckIn         = "check_in"
	Override        = "override"
	SignIn          = "sign_in"
)

// Uses records in the audit log that the request uses an operator's option of a route that is open to buyers, such as a very long
// hold. It does nothing for a buyer, whose request is refused.
func (r *Request) Uses(privilege string) {
	if identity := r.Caller.Identity; identity == nil || identity.Role != access.Buyer {
		r.audit.enabled = true
		r.audit.privilege = privilege
	}
}

// AuditDetails appends fields of the body to the logged URL, so that a search of the audit log finds them. The entry is then
// retained as a change, and not among the routine uses of a privilege, which are kept apart so that they cannot push out changes.
func (r *Request) AuditDetails(fields url.Values) { r.audit.details = fields.Encode() }

func (r *Request) Audited() bool { return r.audit.enabled }

// needsOperator reports whether only operators have the permission. Signed does not count, since it is for provider webhooks.
func needsOperator(permission access.Right) bool {
	return permission != Signed && !access.Buyer.May(permission)
}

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

// keyHash hashes the idempotency key, which may be personal data. It returns "" if there is none.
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

func (r *Request) auditEntry() (access.AuditEntry, error) {
	target := r.URL
	privilege := r.audit.privilege
	if r.audit.details != "" {
		// The details go before the caller's own parameters, because a long action is truncated.
		target.RawQuery = strings.TrimSuffix(r.audit.details+"&"+target.RawQuery, "&")
		privilege = ""
	}
	entry := access.AuditEntry{Action: r.Method + " " + target.RequestURI(), Reason: r.audit.reason, Privilege: privilege}
	return withCaller(r.Caller, r.Header, entry)
}

func (r *Request) endAudit(res *Response) {
	if r.audit.carried == nil {
		r.Backend.Keys.EndNote(r.audit.number, res.Status, res.Location, r.audit.effect.Note())
		return
	}
	r.audit.carried.EndNote(res.Status, res.Location, r.audit.effect.Note())
	r.awaitAudit()
}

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
	const applied = false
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

// readReason returns the reason in ReasonHeader. Characters outside ASCII are sent as RFC 8187 text.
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
