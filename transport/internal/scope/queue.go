package scope

import (
	"context"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/dispatch"
)

// A queue ticket is in URLs, and so in the logs of proxies. It therefore acts only for its holder.
//
// A shop that joins for its visitor hands the ticket to Usher's page, where the visitor is just a guest. So in a room that sends buyers
// back to a shop, any guest may watch a ticket's position. The shop fetches the admission token itself.

// QueueTicket checks {ticket}. A request that names a holder finds only that holder's tickets.
func QueueTicket[In any](r *dispatch.Request, _ In) error {
	if !r.Caller.Identity.Limited() && r.Caller.Holder == "" {
		return nil
	}
	return checkQueueTicket(r, r.Path("ticket"))
}

func checkQueueTicket(r *dispatch.Request, ticket string) error {
	p, err := r.Backend.Engine.QueuePlace(r.Context(), ticket)
	if err != nil {
		return err
	}
	foreign, err := IsForeignTicket(r.Context(), r.Backend, ticket, r.Caller.Holder)
	if foreign || !r.Caller.Identity.Reaches(p.EventID) {
		return engine.ErrUnknownTicket
	}
	return err
}

// IsForeignTicket reports whether a queue ticket belongs to somebody other than holder, which is "" for an operator. b is a node's.
func IsForeignTicket(ctx context.Context, b *backend.Backend, ticket, holder string) (bool, error) {
	if holder == "" {
		return false, nil
	}
	own, err := b.Engine.Rooms().IsHolder(ctx, ticket, holder)
	return err == nil && !own, err
}

// MayWatch returns ErrUnknownTicket unless the caller may see the Watched part of another holder's place.
func MayWatch(ctx context.Context, b *backend.Backend, p *engine.Place) error {
	if !Of(ctx).IsGuest() || p.Channel != "" { // a line's id reveals its channel's prices
		return engine.ErrUnknownTicket
	}
	level := min(engine.ConsistencyFrom(ctx), engine.Stale)
	event, err := b.Event(engine.WithConsistency(ctx, level), p.EventID)
	if err != nil {
		return err
	}
	if room := event.WaitingRoom; room == nil || !room.Standalone && len(room.ReturnURLs) == 0 {
		return engine.ErrUnknownTicket
	}
	return nil
}

// Watched returns a place without what only its holder may know.
func Watched(p engine.Place) engine.Place {
	p.AdmissionToken = ""
	p.Request = nil
	p.HoldID = ""
	p.NoHold = ""
	p.TypesDropped = false
	p.HasEmail = false
	return p
}
