package api

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
)

func callerRoutes() []Route {
	return []Route{dispatch.Public("/v1/caller", access.Ask, func(c *Request) (Response, error) { return dispatch.OK(CallerShown(c.Context())), c.Decoded() })}
}

// CallerShown returns the response to GET /v1/caller.
func CallerShown(ctx context.Context) any {
	caller := engine.CallerFrom(ctx)
	identity := caller.Identity
	if identity == nil {
		return callerShown{Trusted: true, HolderID: caller.Holder, Permissions: identity.Permissions()}
	}
	shown := callerShown{
		Role: identity.Role, KeyID: identity.KeyID, Name: identity.Name, HolderID: identity.Holder, BookingID: identity.Booking, Venues: identity.Venues, Events: identity.Events, Tier: identity.Tier,
		ExpiresAt: utcOrZero(identity.Expires), SessionID: identity.SessionID(), Permissions: identity.Permissions(),
	}

	if identity.IsRenewalLink() {
		shown.BookingID = ""
	}
	if shown.SessionID != "" {
		shown.KeyID = ""
	}
	return shown
}

type callerShown struct {
	Trusted   bool        `json:"trusted"`
	Role      access.Role `json:"role,omitempty"` // absent for a trusted caller, and for one who only sees what everybody may
	KeyID     string      `json:"key_id,omitempty"`
	SessionID string      `json:"session_id,omitempty"`
	Name      string      `json:"name,omitempty"`
	HolderID  string      `json:"holder_id,omitempty"`
	BookingID string      `json:"booking_id,omitempty"`
	Venues    []string    `json:"venues,omitempty"`
	Events    []string    `json:"events,omitempty"`
	Tier      string      `json:"tier,omitempty"`
	ExpiresAt time.Time   `json:"expires_at,omitzero"`

	Permissions []access.Right `json:"permissions"`
}

// utcOrZero returns t in UTC. JSON omits a zero time only if it is exactly time.Time{}.
func utcOrZero(t time.Time) time.Time {
	if t.IsZero() {
		return time.Time{}
	}
	return t.UTC()
}
