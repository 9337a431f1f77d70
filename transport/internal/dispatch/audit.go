package dispatch

import (
	"context"
	"net/http"
	"net/url"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// ReasonHeader says why an operator does something, for the audit log. Bodies with a field for that need no header.
const ReasonHeader = "Usher-Reason"

const maxReason = 1000 // characters

// Because sets the reason for the audit log, in place of the header's.
func (r *Request) Because(reason string) { r.reason = reason }

// Reason returns the header's reason, for a call that writes its own entry in the audit log.
func (r *Request) Reason() string {
	reason, err := readReason(r.Header)
	r.Reject(err)
	return reason
}

// SkipAudit leaves a request out of the audit log, because it changes nothing.
func (r *Request) SkipAudit() { r.audited = false }

// The privileges of [Request.Uses].
const (
	ExternalPayment = "external_payment"
	LongHold        = "long_hold"
	StaffTicket     = "staff_ticket"
	CheckIn         = "check_in"
	Override        = "override"
	SignIn          = "sign_in"
)

// Uses records the request in the audit log as a routine use of an operator's permission. Routes that buyers may call do so for
// requests that buyers may not make. It does nothing for a buyer, whom the engine refuses.
func (r *Request) Uses(privilege string) {
	if i := r.Caller.Identity; i == nil || i.Role != access.Buyer {
		r.audited = true
		r.privilege = privilege
	}
}

// AuditDetails adds fields of the body to the request's entry in the audit log, as query parameters of its action, where searches
// find them. Such an entry is retained as a change, whatever [Request.Uses] says.
func (r *Request) AuditDetails(fields url.Values) { r.fromBody = fields.Encode() }

// Audited reports whether a decoded request must be recorded in the audit log.
func (r *Request) Audited() bool { return r.audited }

// needsOperator reports whether only operators have a permission to change something.
func needsOperator(permission access.Right) bool {
	return permission != Signed && !access.Buyer.May(permission)
}

func (r *Request) beginAudit() (uint32, error) {
	if !r.audited {
		return 0, nil
	}
	target, privilege := r.URL, r.privilege
	if r.fromBody != "" { // before the caller's own parameters, because a long action is truncated
		target.RawQuery = strings.TrimSuffix(r.fromBody+"&"+target.RawQuery, "&")
		privilege = ""
	}
	return BeginAudit(r.Context(), r.Backend.Keys, r.Header, access.AuditEntry{Action: r.Method + " " + target.RequestURI(), Reason: r.reason, Privilege: privilege})
}

// failAudit records that the action of an entry has failed with err.
func (r *Request) failAudit(entry uint32, err error) {
	if entry == 0 {
		return
	}
	audit := r.Backend.Keys
	status := problem.Of(err).Status
	if Outcome(http.MethodPost, false, status, err) == engine.OutcomeNotApplied {
		audit.Reject(entry, status)
	} else {
		audit.End(entry, status, "")
	}
}

// BeginAudit records what the caller is about to do, and returns the entry's number for [access.Access.End]. If e
// has no reason, it gets the header's. Nothing is recorded, and the number is 0, if audit is nil.
func BeginAudit(ctx context.Context, audit *access.Access, h request.Header, e access.AuditEntry) (_ uint32, err error) {
	if audit == nil {
		return 0, nil
	}
	if e.Reason == "" {
		e.Reason, err = readReason(h)
		if err != nil {
			return 0, err
		}
	}
	caller := engine.CallerFrom(ctx)
	e.HolderID = caller.Holder
	if caller.Address.IsValid() {
		e.Address = caller.Address.String()
	}
	if i := caller.Identity; i != nil {
		e.KeyID, e.Name = i.KeyID, i.Name
	}
	return audit.Begin(ctx, e)
}

// readReason reads the header, which can have any characters as RFC 8187 text.
func readReason(h request.Header) (string, error) {
	text, err := request.HeaderText(h, ReasonHeader, 3*maxReason+len("UTF-8''"))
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
