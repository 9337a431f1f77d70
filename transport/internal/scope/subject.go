package scope

import (
	"errors"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/integration"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/problem"
)

// Subject returns an error if what the request's path names does not exist, or is out of scope. The pipeline calls it before
// it reads a body. Any other failure is left to the route, whose response says whether a write was applied.
func Subject(r *dispatch.Request) error {
	for _, name := range r.Resource.Params {
		if check := subjects[name]; check != nil {
			err := check(r, r.Path(name))
			if isForbiddenOrMissing(err) {
				return err
			}
		}
	}
	return nil
}

// subjects maps each wildcard of a route's path to its check.
var subjects = map[string]func(r *dispatch.Request, id string) error{
	"event_id": func(r *dispatch.Request, id string) error {
		if err := CheckEvents(r.Caller.Identity, id); err != nil {
			return err
		}
		_, err := r.Backend.SeatVersion(r.Context(), id)
		if errors.Is(err, engine.ErrUnknownEvent) { // the event may be created before a late attempt arrives
			return r.RejectInAttempt(err)
		}
		return err
	},
	"venue_id": func(r *dispatch.Request, id string) error { return CheckVenues(r.Caller.Identity, id) },
	"stock_id": func(r *dispatch.Request, id string) error { return CheckVenues(r.Caller.Identity, id) }, // it need not exist yet
	"webhook_id": func(r *dispatch.Request, id string) error {
		return r.Backend.Integrations.CheckWebhook(r.Context(), integration.Ref{VenueID: r.Path("venue_id"), WebhookID: id})
	},
	"hold_id": func(r *dispatch.Request, id string) error {
		if !Unlimited(r.Caller.Identity) {
			return HoldByID(r, id)
		}
		_, err := r.Backend.HoldByID(r.Context(), id)
		return err
	},
	"booking_id": func(r *dispatch.Request, id string) error {
		if !Unlimited(r.Caller.Identity) {
			return Booking(r, id)
		}
		_, _, err := r.Backend.Node.BookingOwner(r.Context(), id)
		return err
	},
	"entry_id": func(r *dispatch.Request, _ string) error { return WaitlistEntry(r, struct{}{}) },
	"ticket":   checkQueueTicket,
}

// IssuedHold takes the place of Subject for a route whose {hold_id} may name a hold that has been forgotten.
func IssuedHold(r *dispatch.Request) {
	r.SubjectFound = true
	eventID, err := r.Backend.Node.HoldEvent(r.Context(), r.Path("hold_id"))
	switch {
	case isForbiddenOrMissing(err):
		r.Deny(err)
	case err == nil && CheckEvents(r.Caller.Identity, eventID) != nil:
		r.Deny(engine.ErrUnknownHold)
	}
}

func isForbiddenOrMissing(err error) bool {
	if err == nil {
		return false
	}
	return errors.Is(err, engine.ErrForbidden) || problem.Of(err).Status == http.StatusNotFound
}
