package live

import (
	"context"
	"maps"

	"github.com/usherhq/usher/transport/internal/dispatch"
)

// frameNames has the names that asyncapi.json gives the frames which subscribe.
var frameNames = [len(subjectLabels)]string{
	subjectSeats:    "subscribeEvent",
	subjectCounts:   "subscribeStock",
	subjectSettings: "subscribeSettings",
	subjectHolder:   "subscribeHolder",
	subjectHold:     "subscribeHold",
	subjectEntry:    "subscribeEntry",
	subjectTicket:   "subscribeTicket",
}

// allow asks the interceptor about a subscription or a focus at an event. Call it after the checks of the caller, and before the
// request has any effect.
func (c *conn) allow(ctx context.Context, req clientFrame, eventID string) error {
	if c.server.Intercept == nil {
		return nil
	}
	name := "focus"
	if req.subscribe {
		name = frameNames[req.subject()]
	}
	ids := map[string]string{"event_id": eventID, "holder_id": req.holderID, "hold_id": req.holdID, "entry_id": req.entryID, "ticket": req.ticket}
	if req.nights != nil {
		ids["through"] = req.nights.Through
		ids["package"] = req.nights.Package
	}
	maps.DeleteFunc(ids, func(_, id string) bool { return id == "" })
	return c.server.Intercept.Allow(ctx, dispatch.Call{Name: name, IDs: ids})
}
