package engine

import (
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
)

// A change of a hold or a booking is priced before it enters the log. So unlike a claim, it searches the best seats on this replica,
// and then asks for them by name.

// maxSearches is how often a change searches the best seats if others take them first.
const maxSearches = 4

// retrySearch calls change, and retries it if another buyer took the seats that its search found. With a nil best it never retries.
func retrySearch[T any](best *BestRequest, change func() (T, error)) (T, error) {
	for search := 1; ; search++ {
		result, err := change()
		taken, lost := errors.AsType[*SeatsUnavailableError](err)
		if best == nil || !lost || len(taken.Conflicts) == 0 || search == maxSearches {
			return result, err
		}
	}
}

// addBest adds the best seats to those that a hold is to have. held are the seats that it has now.
func (c *claim) addBest(ctx context.Context, ref *catalog.Event, best *BestRequest, held []uint32, wanted *HoldRequest) error {
	named, err := resolvePlaces(ref, wanted.SeatIDs, nil)
	if err != nil {
		return err
	}
	p, err := c.resolveOne(ref, &HoldRequest{Best: best, ChannelKey: wanted.ChannelKey, Channels: wanted.Channels})
	if err == nil {
		err = c.openChannels(ctx, wanted.Channels)
	}
	if err != nil {
		return err
	}
	var found []string
	switch err := txn.Local(ctx, ref, func(v txn.View) error {
		if p.item.Channel != [16]byte{} && v.Inventory().ChannelWithKey(p.item.Channel) == "" {
			return ErrUnknownChannel
		}
		seats, err := v.Inventory().BestForChange(p.item.Best, c.reach(v, &p.item), held, named)
		found, _ = placesOf(v.Event, seats)
		return err
	}); err {
	case nil:
		return wanted.addSeats(found)
	case ErrSeatsUnavailable:
		return &SeatsUnavailableError{EventID: ref.ID}
	default:
		return err
	}
}

// addSeats adds seats to the request, and gives the last of them the ticket types that name no place.
func (r *HoldRequest) addSeats(ids []string) error {
	var tickets []TicketRequest
	left := len(ids)
	for _, t := range r.Tickets {
		if t.SeatID != "" || t.AreaID != "" {
			tickets = append(tickets, t)
			continue
		}
		for range max(t.Count, 1) {
			left--
			if left < 0 {
				return input.Invalid("best.ticket_types."+t.Type, "more tickets have a type than there are places: %d", len(ids))
			}
			tickets = append(tickets, TicketRequest{Type: t.Type, SeatID: ids[left]})
		}
	}
	r.SeatIDs = slices.Concat(r.SeatIDs, ids)
	r.Tickets = tickets
	return nil
}
