package dispatch

import (
	"context"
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

// SkipAudit leaves a request out of the audit log, because it changes nothing.
func (r *Request) SkipAudit() { r.audited = false }

func (r *Request) beginAudit() (uint32, error) {
	if !r.audited {
		return 0, nil
	}
	return BeginAudit(r.Context(), r.Engine.Keys, r.Method+" "+r.URL.RequestURI(), r.Header, r.reason)
}

// BeginAudit records what a request is about to do, and returns the entry's number for [access.Access.End]. If reason is "", it
// is the header's. Nothing is recorded, and the number is 0, if audit is nil or the caller acts for a holder.
func BeginAudit(ctx context.Context, audit *access.Access, action string, h request.Header, reason string) (uint32, error) {
	caller := engine.CallerFrom(ctx)
	if audit == nil || caller.Holder != "" {
		return 0, nil
	}
	if reason == "" {
		var err error
		if reason, err = readReason(h); err != nil {
			return 0, err
		}
	}
	e := access.AuditEntry{Action: action, Reason: reason}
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
	if encoded, ok := extended(text); ok {
		if text, err = url.PathUnescape(encoded); err != nil {
			return "", problem.BadField(ReasonHeader, "begins as RFC 8187 text, but "+err.Error())
		}
	}
	return strings.ToValidUTF8(text, ""), nil
}
