package live

import (
	"context"
	"net/url"

	"github.com/usherhq/usher/transport/internal/calls"
	"github.com/usherhq/usher/transport/internal/problem"
)

// Reach restricts a websocket, beyond its caller's permissions, to what the application serves over HTTP. The zero value does not.
type Reach struct {
	MapsOnly bool         // no calls, no tokens and no private subscriptions
	Mount    *calls.Mount // the way that calls must take
}

func (r Reach) refuse(req *clientFrame) error {
	if r.MapsOnly && (req.token != "" || req.subject().isPrivate()) {
		return &problem.Problem{Kind: problem.Forbidden, Detail: "this websocket serves only the seats, counts and settings of published events"}
	}
	return nil
}

// hasListsOf reports whether the client could list what a holder has over HTTP.
func (r Reach) hasListsOf(ctx context.Context, eventID, holderID string) bool {
	query := "?" + url.Values{"event_id": {eventID}, "holder_id": {holderID}}.Encode()
	return r.Mount.Allows(ctx, "/v1/reservations"+query) && r.Mount.Allows(ctx, "/v1/bookings"+query)
}
