package api

import (
	"net/http"
	"net/url"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// ReasonHeader says why an operator does something, for the audit. Bodies with a field for that need no header.
const ReasonHeader = "Usher-Reason"

const maxReason = 1000 // characters

// audited makes those of the routes that change what operators decide write to the audit.
func (a *API) audited(routes ...Route) []Route {
	for i := range routes {
		t := &routes[i]
		if t.Method != http.MethodGet && (t.Needs == access.Run || t.Needs == access.Make || t.Needs == access.Govern) && !t.unaudited {
			t.audit = a.access
		}
	}
	return routes
}

// Because notes why an operator makes the call, for the audit.
func (c *Call) Because(reason string) { c.reason = reason }

// beginAudit stores in the audit what a request is about to do, and returns its number for [access.Access.End]. It stores
// nothing, and returns 0, if audit is nil or the caller acts for a holder.
func beginAudit(audit *access.Access, r *http.Request, reason string) (uint32, error) {
	if audit == nil {
		return 0, nil
	}
	caller := engine.CallerFrom(r.Context())
	if caller.Holder != "" {
		return 0, nil
	}
	if reason == "" {
		var err error
		if reason, err = readReason(r); err != nil {
			return 0, err
		}
	}
	e := access.AuditEntry{Action: r.Method + " " + r.URL.RequestURI(), Reason: reason}
	if caller.Address.IsValid() {
		e.Address = caller.Address.String()
	}
	if i := caller.Identity; i != nil {
		e.KeyID, e.Name = i.KeyID, i.Name
	}
	return audit.Begin(r.Context(), e)
}

// Audit stores in the audit what a request is about to do. The reason is that of the request's header, unless one is given.
// ended stores the status of the answer.
func (a *API) Audit(r *http.Request, reason string) (ended func(status int), err error) {
	number, err := beginAudit(a.access, r, reason)
	return func(status int) { a.access.End(number, status, "") }, err
}

// readReason reads the header, which can have any letters as RFC 8187 text.
func readReason(r *http.Request) (string, error) {
	text, err := request.HeaderText(r.Header, ReasonHeader, 3*maxReason+len("UTF-8''"))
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
