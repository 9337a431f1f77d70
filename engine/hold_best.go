package engine

import (
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
)

// This file finds the best seats for a change of a hold or a booking. A change is priced before it enters the log, so it cannot
// leave the search to the log as a claim does. It searches this node's replica, and then asks for the seats by name.

// addBest searches the event ref for the best seats, and adds them to wanted, which lists what the changed hold is to have. held
// lists the numbers of the hold's present seats. The claim c only serves to validate the search, and is not sent to the log.
func (c *claim) addBest(ctx context.Context, ref *catalog.Event, best *BestRequest, held []uint32, wanted *HoldRequest) error {
	// Convert the named seats and the search to numbers, and find the key of the channel, such as a presale, to search in.
	named, err := resolvePlaces(ref, wanted.SeatIDs, nil)
	if err != nil {
		return err
	}
	part, err := c.resolveOne(ref, &HoldRequest{Best: best, ChannelKey: wanted.ChannelKey, Channels: wanted.Channels})
	if err != nil {
		return err
	}
	if err := c.openChannels(ctx, wanted.Channels); err != nil {
		return err
	}

	// Search this node's replica. A key, whose hash is in item.Channel, must open one of the event's channels.
	var found []string
	err = txn.Local(ctx, ref, func(v txn.View) error {
		if part.item.Channel != [16]byte{} && v.Inventory().ChannelWithKey(part.item.Channel) == "" {
			return ErrUnknownChannel
		}
		seats, err := v.Inventory().BestForChange(part.item.Best, c.reach(v, &part.item), held, named)
		found, _ = placesOf(v.Event, seats)
		return err
	})
	if err == ErrSeatsUnavailable {
		return &SeatsUnavailableError{EventID: ref.ID}
	}
	if err != nil {
		return err
	}
	return wanted.addSeats(found)
}

// addSeats adds the seats that a search has found to the request. Ticket types that name neither a seat nor an area were meant for
// these seats, and are assigned to them from the last seat backwards.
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

// maxSearches is the most searches that one change makes, if other buyers keep taking the seats first.
const maxSearches = 4

// retrySearch calls change, and retries it if another buyer took the seats that its search found. With a nil best it never retries.
func retrySearch[T any](best *BestRequest, change func() (T, error)) (T, error) {
	for search := 1; ; search++ {
		result, err := change()
		taken, lost := errors.AsType[*SeatsUnavailableError](err)
		lostFoundSeats := lost && len(taken.Conflicts) > 0 // Without conflicts, the search itself has found nothing.
		if best == nil || !lostFoundSeats || search == maxSearches {
			return result, err
		}
	}
}
