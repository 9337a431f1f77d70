package engine

import (
	"context"
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/waitroom"
)

// The first claim with an admission token begins the buyer's session, a limited time for shopping. The admissions of a channel's line
// are valid only for that channel's seats.

func (c *claim) admitParts(ctx context.Context, r *HoldRequest) error {
	for i := range c.parts {
		if err := c.admit(ctx, c.parts[i].ref, r); err != nil {
			c.stage = claimNotAdmitted
			return err
		}
	}
	c.stage = claimAdmitted
	return c.checkOneRoom()
}

type claimAdmission struct {
	room   *queue.Room // nil if the event has no waiting room, or if Config.Admission decided
	ticket uint32
	event  uint32 // the number of one of the room's events
	ok     bool   // the claim's admission was checked and accepted
	shown  bool   // the request had a token
	begun  bool   // the session has begun, as far as this replica knows
}

// admit checks the claim's admission to an event. It does not begin the session: the log does, when it decides the claim.
func (c *claim) admit(ctx context.Context, ref *catalog.Event, r *HoldRequest) error {
	if !ref.Gated && c.mode != ModeQueue {
		return nil
	}
	admission, err := c.decideAdmission(ctx, ref, r)
	if err != nil {
		if !c.willRunAgain(r, err) { // Otherwise the metrics would count the rejection twice.
			c.e.metrics.Admission(err)
		}
		return err
	}

	// A claim keeps the admission of the first waiting room among its events.
	if c.admission.room == nil {
		c.admission = admission
	}
	return nil
}

// decideAdmission returns the claim's admission to an event. Staff at the counter need no token. For others, Config.Admission
// decides if it is set, and otherwise the event's waiting room.
func (c *claim) decideAdmission(ctx context.Context, ref *catalog.Event, r *HoldRequest) (_ claimAdmission, err error) {
	if r.AtCounter && c.isBatched() {
		return claimAdmission{}, errMustWait // Only the unbatched path knows sales at the counter.
	}
	if r.AtCounter {
		if r.Override && ref.Settings.Guarantees() {
			c.override = true
		}
		return claimAdmission{ok: true}, nil
	}
	if r.AdmissionToken == "" {
		return claimAdmission{}, fmt.Errorf("%w: %s", ErrAdmissionRequired, ref.ID)
	}

	if custom := c.e.cfg.Admission; custom != nil {
		if c.isBatched() {
			return claimAdmission{}, errMustWait // Calling the application may block.
		}
		if !c.approved { // An earlier attempt may have used the token up.
			err = custom.Admitted(ctx, ref.ID, c.holder, r.AdmissionToken)
		}
		return claimAdmission{ok: true, shown: true}, err
	}

	switch {
	case c.isBatched() && ref.KnownRoom() == nil:
		return claimAdmission{}, errMustWait // Loading the room may block.
	case ref.Settings.WaitingRoom == nil:
		return c.readAtAddedRoom(ctx, ref, r)
	}
	return c.readAdmission(ctx, ref, r)
}

func (c *claim) willRunAgain(r *HoldRequest, err error) bool {
	if err == errMustWait {
		return true
	}
	if !c.isBatched() {
		return false
	}
	forSeveralNights := c.pkg != nil
	mayBeRetry := r.AdmissionToken != "" && r.IdempotencyKey != ""
	return forSeveralNights || mayBeRetry
}

// readAtAddedRoom checks a token for an event without a known waiting room. The room may just have been added, so the settings
// are confirmed before the token is rejected.
func (c *claim) readAtAddedRoom(ctx context.Context, ref *catalog.Event, r *HoldRequest) (a claimAdmission, _ error) {
	err := txn.Confirm(ctx, ref, func(ref *catalog.Event) (err error) {
		if ref.Settings.WaitingRoom == nil {
			return fmt.Errorf("%w: %s has no waiting room", ErrAdmissionInvalid, ref.ID)
		}
		a, err = c.readAdmission(ctx, ref, r)
		return err
	})
	return a, err
}

// readAdmission checks a token of the event's own room. The log checks the ticket again.
func (c *claim) readAdmission(ctx context.Context, ref *catalog.Event, r *HoldRequest) (claimAdmission, error) {
	room, err := c.e.events.Room(ctx, ref)
	if err != nil {
		return claimAdmission{}, err
	}

	// Try the general line first. A batched claim can use only what this replica has now.
	var state queue.Admission
	if c.isBatched() {
		state, err = room.ReadLocal(ref.ID, c.holder, r.AdmissionToken)
		if err != nil && errors.Is(err, replicas.ErrNotHere) {
			err = errMustWait
		}
	} else {
		state, err = room.Read(ctx, ref.ID, c.holder, r.AdmissionToken)
	}

	// A token that the general line rejects may come from the line of a channel.
	issuer := room.Room
	if err != nil {
		_, ofChannel := room.ChannelOfToken(r.AdmissionToken)
		switch {
		case ofChannel && c.isBatched():
			err = errMustWait // Such a claim must look up its channel's key, which may block.
		case ofChannel:
			issuer, err = room.Issuer(ctx, r.AdmissionToken)
			if err == nil {
				state, err = issuer.Read(ctx, ref.ID, c.holder, r.AdmissionToken)
			}
		}
	}

	admission := claimAdmission{ok: true, shown: true, room: issuer, ticket: state.Ticket, event: ref.No, begun: state.InSession()}
	sessionOver := err == ErrAdmissionExpired || err == ErrAdmissionReplayed
	if sessionOver && r.IdempotencyKey != "" {
		// This may be the retry of a claim that was granted while the admission was valid. The log replays a known idempotency
		// key, and rejects any other claim.
		admission.begun = true
		return admission, nil
	}
	return admission, err
}

// checkOneRoom requires all events in the waiting room's group to share that room, because a group's command carries only one
// admission.
func (c *claim) checkOneRoom() error {
	room := c.admission.room
	if room == nil || len(c.parts) == 1 {
		return nil
	}
	for i := range c.parts {
		ref := c.parts[i].ref
		var foreign bool
		if ref.Group == room.Group {
			eventRoom := ref.KnownRoom()
			foreign = eventRoom == nil || eventRoom.No != room.General
		} else {
			foreign = room.Channel != "" // The admission from a channel's line is valid only in its own group.
		}
		if foreign {
			return fmt.Errorf("%w: %s does not belong to %s, and a claim can have only one admission", ErrAdmissionForeign, ref.ID, room.ID)
		}
	}
	return nil
}

// forGroup is empty for all groups but the waiting room's.
func (a *claimAdmission) forGroup(group int) waitroom.TicketRef {
	if a.room == nil || a.room.Group != group {
		return waitroom.TicketRef{}
	}
	return a.room.TicketRef(a.ticket)
}

// covers reports whether the claim counts as admitted in a group. A room's admission does not count in other groups, where an
// event may have a room that this node does not know of yet.
func (a *claimAdmission) covers(group int) bool {
	validHere := a.room == nil || a.room.Group == group
	return a.ok && validHere
}

// line returns the channel whose line has admitted the holder; "" for the general line, and without a room.
func (a *claimAdmission) line() string {
	if a.room == nil {
		return ""
	}
	return a.room.Channel
}

func (a *claimAdmission) mayBeginSession() bool { return a.room != nil && !a.begun }

// beginSession makes sure that a token's first use begins the session. The log usually does that when it decides the claim, but
// not if a rejected voucher or a known idempotency key ends the claim earlier.
func (c *claim) beginSession(ctx context.Context) error {
	a := &c.admission
	if !a.mayBeginSession() {
		return nil
	}
	current, err := a.room.AdmissionOf(a.ticket)
	if err != nil || !current.InSession() {
		_, err = a.room.Enter(ctx, a.ticket, a.event)
	}
	a.begun = err == nil
	return err
}
