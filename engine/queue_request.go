package engine

import (
	"cmp"
	"context"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/onsale"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// An offer is the hold that the log makes when it admits a buyer with a request. It is pending until the buyer accepts it.

// Limits of a SeatRequest.
const (
	MaxRequestQuantity   = waitroom.MaxQuantity // 15
	MaxRequestCategories = waitroom.MaxRanked   // 4
	MaxRequestTypes      = waitroom.MaxTypes    // 3
)

// SeatRequest says what a holder in a waiting room wants. Their admission then holds the best seats that fit, at the first of their
// nights that has any. A request never affects the draw, the order or a price.
type SeatRequest struct {
	Quantity   int  `json:"quantity"`             // seats and places: 1…MaxRequestQuantity
	Apart      bool `json:"apart,omitempty"`      // the seats need not be adjacent
	Accessible int  `json:"accessible,omitempty"` // how many of Quantity must be accessible seats: at most 7, like Companion
	Companion  int  `json:"companion,omitempty"`
	// Categories are the acceptable ones, the preferred one first; empty: any.
	Categories []string `json:"categories,omitempty"`
	// Types says how many tickets are of each ticket type; the others have none.
	Types map[string]int `json:"ticket_types,omitempty"`
	// MaxPrice is the most that one ticket may cost with its fees; nil means no limit. At the admission, a category is skipped if any
	// of the requested tickets could cost more there. Prices are calculated as for progress.Category. An amount above 262,142 minor
	// units is rounded down, but keeps at least five significant digits.
	MaxPrice *Money `json:"max_price,omitempty"`
}

// NoHoldReason says why an admission has held nothing for a request.
type NoHoldReason string

// The reasons. If a holder's nights have several, the first in this list is given.
const (
	NoHoldNetwork   NoHoldReason = "network_limit" // the guests of the holder's network held their share of the seats
	NoHoldSeats     NoHoldReason = "no_seats"      // the acceptable categories had no seats for the party
	NoHoldPrice     NoHoldReason = "too_expensive" // all wanted categories cost more than MaxPrice
	NoHoldLimit     NoHoldReason = "limit"         // the event's limits, or the holder's invitation, do not allow the party
	NoHoldNotOnSale NoHoldReason = "not_on_sale"
)

var noHoldReasons = [...]NoHoldReason{
	waitroom.MissSeats: NoHoldSeats, waitroom.MissPrice: NoHoldPrice, waitroom.MissLimit: NoHoldLimit, waitroom.MissNotOnSale: NoHoldNotOnSale,
	waitroom.MissNetwork: NoHoldNetwork,
}

// errOwnAdmission rejects requests for seats under Config.Admission. The log cannot call that function, so an offer would bypass it.
var errOwnAdmission = input.Invalid("request", "is not supported, because this application decides about admissions itself")

// RequestChange replaces the request of a queue ticket.
type RequestChange struct {
	Ticket  string
	Request *SeatRequest // nil withdraws it
}

// SetRequest replaces or withdraws the request of a holder who waits. The holder keeps their position. It is safe to retry. Errors:
// *InvalidError, *ClaimSizeError, *TicketsMissingError, ErrUnknownTicket, ErrNotWaiting, and consensus errors.
func (eng *Engine) SetRequest(ctx context.Context, change RequestChange) (Place, error) {
	e := instanceOf(eng)
	room, n, err := e.findTicket(ctx, change.Ticket)
	if err != nil {
		return Place{}, err
	}
	view, err := room.ReadTicket(ctx, n)
	if err != nil {
		return Place{}, err
	}
	cmd := &waitroom.SetRequest{TicketRef: room.TicketRef(n)}
	if change.Request != nil {
		if e.cfg.Admission != nil {
			return Place{}, errOwnAdmission
		}
		cmd.Request, err = e.packRequest(ctx, room, view.Ticket.Wanted, change.Request)
		if err := cmp.Or(err, checkInvitedSeats(room, view.Ticket.Entrant, "", change.Request)); err != nil {
			return Place{}, err
		}
	}
	if _, err := e.replicas.Commit(ctx, room.Group, cmd); err != nil {
		return Place{}, err
	}
	return e.positionAfterWrite(ctx, room, n)
}

// AcceptRequest names the holder of a hold that a waiting room has made.
type AcceptRequest struct {
	HoldID   string // Place.HoldID
	HolderID string // as in the JoinRequest
}

// AcceptHold gives a holder the hold that their admission has made, Place.HoldID, and begins their session. This step is needed
// because the waiting room knows the holder only by a hash. Until the hold is accepted, it can only be read and released, and it
// ends with the admission. Afterwards it is an ordinary hold, and lasts at least the event's HoldSeconds. A buyer need not call
// AcceptHold: reading, extending, changing or booking the hold accepts it, and so does any claim with the admission. The call is
// safe to retry.
//
// Errors: ErrUnknownHold, also for another holder; ErrHoldExpired; ErrHoldReleased; *LimitError if the holder has got too many
// other seats meanwhile, which releases the hold; *InvalidError; consensus errors.
func (eng *Engine) AcceptHold(ctx context.Context, r AcceptRequest) (Hold, error) {
	holder, err := input.Claimant(r.HolderID)
	ref, n, err := instanceOf(eng).find(ctx, catalog.HoldID(r.HoldID), err)
	if err == nil {
		err = acceptHold(ctx, ref, n, holder)
	}
	if err != nil {
		return Hold{}, err
	}
	h, _, err := readHold(ctx, ref, n)
	return h, replicas.Applied(err)
}

func acceptHold(ctx context.Context, ref *catalog.Event, n uint32, holder string) error {
	if err := ref.CheckGuest(identityFrom(ctx)); err != nil && !offeredBeforeChange(ctx, ref, n) {
		return err
	}
	_, err := commit(ctx, txn.Op[any]{
		Event: ref, Command: txn.Fixed(&group.Accept{Event: ref.No, Hold: n, Holder: []byte(holder)}),
		ReadBack: func(*catalog.Event, *shard.Result) (any, error) { return nil, nil }, // so that even a local read sees the change
	})
	return err
}

// offeredBeforeChange reports whether hold n was offered to a guest before the event began to exclude such guests. The log makes
// no offer to an excluded guest, so a rule that excludes the hold's guest must be newer. Before cluster version 18, the log
// recorded neither the mark nor the rule.
func offeredBeforeChange(ctx context.Context, ref *catalog.Event, n uint32) bool {
	before, _ := txn.Get(ctx, ref, func(v txn.View) (bool, error) { // an error counts as false, so the settings decide
		h, found := v.Inventory().Hold(n)
		return found && !v.Inventory().HoldLimits().Guests.Allow(h.Mark()), nil
	})
	return before
}

// pendingOffer returns hold n if it is a pending offer, and otherwise a zero Number. It checks even if ref has no waiting room,
// because this replica may not know yet that one was added.
func pendingOffer(ctx context.Context, ref *catalog.Event, n uint32) (_ *catalog.Event, pending inventory.HoldInfo, err error) {
	err = txn.Confirm(ctx, ref, func(current *catalog.Event) error {
		return txn.Local(ctx, current, func(v txn.View) error {
			if h, ok := v.Inventory().Hold(n); ok && h.Pending() {
				pending, _ = v.Inventory().HoldInfo(n)
				ref = v.Event
			} else if n > v.Inventory().LastHold() {
				return ErrUnknownHold // makes Confirm catch up with the leader, and try again
			}
			return nil
		})
	})
	return ref, pending, err
}

// RoomDemand returns what those in the lobby and in line have requested. Errors: ErrUnknownEvent, ErrNoWaitingRoom, and read errors.
func (rooms *Rooms) RoomDemand(ctx context.Context, eventID string) (onsale.Requests, error) {
	e := instanceOf(rooms.eng)
	out := onsale.Requests{Items: []onsale.RequestCount{}}
	_, room, err := e.eventLine(ctx, eventID)
	if err == nil {
		err = e.replicas.AwaitFreshness(ctx, room.Group)
	}
	if err != nil {
		return out, err
	}

	var info waitroom.RoomInfo
	var list []waitroom.Demand
	if err := room.View(func(r *waitroom.Room, now int64) {
		info = r.Info(now)
		list = r.Demand()
	}); err != nil {
		return out, err
	}
	codec, err := e.codecOf(ctx, room.Room, &info)
	if err != nil {
		return out, err
	}

	out.People = int(info.InLobby + info.Waiting)
	for _, demand := range list {
		item := onsale.RequestCount{Category: codec.categoryNames[demand.Category], Quantity: demand.Quantity, Requests: demand.Requests}
		if demand.Night > 0 && codec.nights[demand.Night-1] != nil { // Night counts from 1
			item.EventID = codec.nights[demand.Night-1].ID
		}
		out.Tickets += demand.Requests * demand.Quantity
		out.Requests += demand.Requests
		out.Items = append(out.Items, item)
	}
	return out, nil
}
