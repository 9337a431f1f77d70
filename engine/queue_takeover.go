package engine

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/waitroom"
)

// TakeoverRequest names an anonymous guest, and the holder that the same person has become.
type TakeoverRequest struct {
	EventID      string
	HolderID     string // a guest who has confirmed an address, or a shop's buyer
	RefreshToken string // of the anonymous guest
}

// TakeOver gives a holder the positions, admissions and invitations that an anonymous guest has in an event's waiting room, and returns
// the holder's places in all its lines. They have new queue tickets, and the guest's tickets end. A holder who has a place in the same
// line keeps the better one. It is safe to retry.
//
// Errors: ErrAdmissionInUse if the guest has got seats with the turn or the invitation, or has begun a turn in a standalone room;
// ErrOverloaded during the draw; *InvalidError, ErrUnknownEvent, ErrNoWaitingRoom, ErrRoomFull, guest.ErrCheckoutOff, consensus errors.
func (rooms *Rooms) TakeOver(ctx context.Context, r TakeoverRequest) ([]Place, error) {
	e := instanceOf(rooms.eng)
	ref, room, err := e.eventRoom(ctx, r.EventID)
	if err != nil {
		return nil, err
	}
	cmd, err := e.takeoverOf(ctx, ref, &r)
	if err != nil {
		return nil, err
	}
	if err := e.commitTakeover(ctx, room.Group, cmd); err != nil {
		return nil, err
	}
	places, err := e.placesOf(ctx, ref, room, cmd.To)
	return places, replicas.Applied(err)
}

func (e *instance) commitTakeover(ctx context.Context, groupNo int, cmd *group.TakeOver) error {
	result, err := e.replicas.Commit(ctx, groupNo, cmd)
	switch {
	case errors.Is(err, ErrAdmissionInUse):
		return fmt.Errorf("%w: the guest has made use of the turn or the invitation, and keeps it", err)
	case err == nil && result.More:
		return replicas.NotApplied(fmt.Errorf("%w: the draw is in progress", ErrOverloaded))
	}
	return err
}

// takeoverOf lets only an anonymous guest be taken over, and not by another one, so a position changes its holder at most once.
func (e *instance) takeoverOf(ctx context.Context, ref *catalog.Event, r *TakeoverRequest) (*group.TakeOver, error) {
	to, err := CanonicalHolderID(r.HolderID)
	if err != nil {
		return nil, err
	}
	if guests.IsHolder(to) && !guests.IsConfirmed(to) {
		return nil, input.Invalid("holder_id", "must not be an anonymous guest")
	}
	if err := ref.CheckGuest(identityFrom(ctx)); err != nil {
		return nil, err
	}
	from, _, err := guests.Returning(ctx, e.replicas, e.cfg.Clock.Wall(), ref.Settings.VenueID, strings.TrimSpace(r.RefreshToken))
	if errors.Is(err, guests.ErrRefreshToken) || guests.IsConfirmed(from) {
		return nil, input.Invalid("refresh_token", "must be that of an anonymous guest of the event's venue")
	}
	return &group.TakeOver{Event: ref.No, From: from, To: to, Confirmed: guests.IsConfirmed(to), Email: e.confirmedAddress(ctx, ref, to)}, err
}

func (e *instance) placesOf(ctx context.Context, ref *catalog.Event, general *catalog.Room, holder string) (places []Place, _ error) {
	if err := e.replicas.AwaitWrites(ctx, general.Group); err != nil {
		return nil, err
	}
	channels, err := general.ChannelRooms(ctx, ref.No)
	if err != nil {
		return nil, err
	}
	for _, line := range append([]*queue.Room{general.Room}, channels...) {
		var ticket uint32
		if err := line.View(func(r *waitroom.Room, _ int64) { ticket = r.LiveTicket(holder) }); err != nil {
			return nil, err
		}
		if ticket == 0 {
			continue
		}
		place, err := e.positionOf(ctx, line, ticket)
		if err != nil {
			return nil, err
		}
		places = append(places, place)
	}
	return places, nil
}
