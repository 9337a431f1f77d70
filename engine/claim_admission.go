package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// Admission replaces the built-in waiting rooms in deciding whether a holder is admitted to an event. It is called
// concurrently, before the claim enters the log.
type Admission interface {
	// Admitted returns nil if the token admits the holder to the event now. The holder sees errors that
	// wrap ErrAdmissionInvalid, ErrAdmissionRequired, ErrAdmissionForeign, ErrAdmissionExpired or
	// ErrAdmissionReplayed.
	Admitted(ctx context.Context, eventID, holderID, token string) error
}

// claimAdmission is the admission that a claim has, with the waiting room that gave it.
type claimAdmission struct {
	ok     bool        // the claim has passed an admission check
	shown  bool        // the request had a token
	room   *queue.Room // nil: the event has no waiting room, or Config.Admission decided
	ticket uint32      // the number of the queue ticket
	event  uint32      // the number of one of the room's events
	begun  bool        // the session has begun, as far as this replica knows
}

// passFor returns the admission pass that a claim sends to a group; empty for groups other than the
// waiting room's.
func (a *claimAdmission) passFor(group int) waitroom.TicketRef {
	if a.room == nil || a.room.Group != group {
		return waitroom.TicketRef{}
	}
	return a.room.TicketRef(a.ticket)
}

// covers reports whether the claim counts as admitted in a group. An event in another group than the waiting room's may have got a
// room of its own that this node does not know of yet.
func (a *claimAdmission) covers(group int) bool {
	return a.ok && (a.room == nil || a.room.Group == group)
}

// admit checks the claim's admission token for an event, if the event or the mode needs one. It does not begin the session: the
// log does, when it decides the claim.
func (c *claim) admit(ctx context.Context, ref *catalog.Event, r *HoldRequest) (err error) {
	if !ref.Gated && c.mode != ModeQueue {
		return nil
	}
	a := claimAdmission{ok: true, shown: true}
	token := r.AdmissionToken
	switch {
	case r.AtCounter && c.slab != nil: // only a batched claim has a slab. After errMustWait it is retried unbatched
		err = errMustWait // ctx is not the caller's
	case r.AtCounter && identityFrom(ctx).May(access.Run):
		a.shown = false
		c.override = c.override || r.Override && ref.Settings.Guarantees()
	case token == "":
		err = fmt.Errorf("%w: %s", ErrAdmissionRequired, ref.ID)
	case c.slab != nil && (c.e.cfg.Admission != nil || ref.Room.Load() == nil):
		err = errMustWait
	case c.e.cfg.Admission != nil && c.approved: // an earlier attempt was admitted
	case c.e.cfg.Admission != nil:
		err = c.e.cfg.Admission.Admitted(ctx, ref.ID, c.holder, token)
	case ref.Settings.WaitingRoom == nil:
		a, err = c.readAtAddedRoom(ctx, ref, r)
	default:
		a, err = c.readAdmission(ctx, ref, r)
	}
	holdChecksAgain := c.slab != nil && (c.pkg != nil || token != "" && r.IdempotencyKey != "")
	if err == nil && c.admission.room == nil {
		c.admission = a
	} else if err != nil && err != errMustWait && !holdChecksAgain {
		c.e.metrics.Admission(err)
	}
	return err
}

// readAtAddedRoom is readAdmission for an event that has no waiting room as far as this node knows.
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

// readAdmission checks a token of the event's own waiting room. The log checks the ticket again when it decides the claim.
func (c *claim) readAdmission(ctx context.Context, ref *catalog.Event, r *HoldRequest) (claimAdmission, error) {
	room, err := c.e.events.Room(ctx, ref)
	if err != nil {
		return claimAdmission{}, err
	}
	var s queue.Admission
	if c.slab == nil {
		s, err = room.Read(ctx, ref.ID, c.holder, r.AdmissionToken)
	} else if s, err = room.ReadLocal(ref.ID, c.holder, r.AdmissionToken); err != nil && errors.Is(err, replicas.ErrNotHere) {
		err = errMustWait
	}
	issuer := room.Room
	if err != nil {
		if _, ofChannel := room.ChannelOfToken(r.AdmissionToken); ofChannel && c.slab != nil {
			err = errMustWait // for openChannels
		} else if ofChannel {
			issuer, err = room.Issuer(ctx, r.AdmissionToken)
			if err == nil {
				s, err = issuer.Read(ctx, ref.ID, c.holder, r.AdmissionToken)
			}
		}
	}
	a := claimAdmission{ok: true, shown: true, room: issuer, ticket: s.Ticket, event: ref.No, begun: s.InSession()}
	if (err == ErrAdmissionExpired || err == ErrAdmissionReplayed) && r.IdempotencyKey != "" {
		// This may be the retry of a claim that was granted in time. The log knows that, and rejects all other claims.
		a.begun = true
		err = nil
	}
	return a, err
}

// line returns the channel whose line has given the admission, or "".
func (a *claimAdmission) line() string {
	if a.room == nil {
		return ""
	}
	return a.room.Channel
}

// mayBeginSession reports whether the claim may be the first use of its admission.
func (a *claimAdmission) mayBeginSession() bool { return a.room != nil && !a.begun }

// beginSession makes sure that the holder's session has begun, because a claim that loses, or is a retry, counts as the token's
// first use too. Usually the log begins it with the claim, but not if the voucher or the idempotency key ends the claim first, or
// if a leader of an earlier release rejects the claim from memory.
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

// checkOneRoom rejects items that are in the waiting room's group but belong to another room: a claim can
// carry only one admission for a group.
func (c *claim) checkOneRoom() error {
	room := c.admission.room
	if room == nil || len(c.parts) == 1 {
		return nil
	}
	for i := range c.parts {
		ref := c.parts[i].ref
		if eventRoom := ref.Room.Load(); ref.Group == room.Group && (eventRoom == nil || eventRoom.No != room.General) || ref.Group != room.Group && room.Channel != "" {
			return fmt.Errorf("%w: %s does not belong to %s, and a claim can have only one admission", ErrAdmissionForeign, ref.ID, room.ID)
		}
	}
	return nil
}

// openChannels adds to the items the keys of the caller's channels that they need. An admission from a channel's line is only for
// claims with that channel.
func (c *claim) openChannels(ctx context.Context, channels []string) error {
	line := c.admission.line()
	for i := range c.parts {
		p := &c.parts[i]
		wrong := false
		if !p.byChannel && line == "" {
			continue
		}
		if err := c.e.replicas.AwaitFreshness(ctx, p.ref.Group); err != nil {
			return err
		}
		now := c.e.replicas.Reader(p.ref.Group).Now()
		if err := txn.Group(c.e.replicas, p.ref.Group, func(s *shard.State) {
			ev := s.Event(p.ref.No)
			if line == "" {
				p.item.Channel = ev.KeyAt(now, &p.item, channels)
				return
			}
			if p.byChannel && slices.Contains(channels, line) {
				p.item.Channel = ev.KeyOf(line)
			}
			wrong = p.item.Channel == [16]byte{} || cmp.Or(ev.ChannelWithKey(p.item.Channel), line) != line // the log rejects an unknown key
		}); err != nil {
			return err
		}
		if wrong {
			return fmt.Errorf("%w: it is from the line of channel %s, so the claim needs that channel's key", ErrAdmissionForeign, line)
		}
	}
	return nil
}

// reach returns the seats among which the log would search for an item. A quote before the sale gets those that will be on sale.
func (c *claim) reach(v txn.View, it *inventory.Item) inventory.Reach {
	r, begun := v.Inventory().ReachOf(v.Now, it.Channel, c.admission.line() != "")
	r.Only = r.Only && begun
	return r
}
