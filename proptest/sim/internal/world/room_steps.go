//go:build linux

package main

import (
	"cmp"
	"context"
	"math/rand/v2"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
)

// firstOwnSeat is the first of the seats that buyers get to themselves, so that they do not compete.
const firstOwnSeat = 20

// nearFault returns a time since the start of the sale that is just before a random fault, or in its first half.
func nearFault() time.Duration {
	if len(script.Faults) == 0 {
		return script.Length / 2
	}
	f := oneOf(script.Faults)
	if kernel.OneIn(2) {
		return f.At - rand.N(2*(script.SyncTime+script.Latency+time.Millisecond))
	}
	return f.At + rand.N(f.For/2+1)
}

func createNights(name string, change func(*engine.EventSpec)) (created []*event) {
	for _, date := range []string{"2099-11-01", "2099-11-02"} {
		created = append(created, createEvent(func(spec *engine.EventSpec) {
			spec.VenueID = name
			spec.Series = name
			spec.EventDate = date
			change(spec)
		}))
	}
	return created
}

// wideRoom returns a room that keeps nobody waiting. Its admissions outlast the run, and any jump of a clock.
func wideRoom(nights int) engine.WaitingRoom {
	room := engine.WaitingRoom{MaxActive: 1000, NewPerMinute: 6000, FirstUseSeconds: 3600, SessionSeconds: 3600}
	if nights > 1 {
		room.Scope = eventspec.ScopeSeries
	}
	return room
}

func readEvent(id string) engine.Event {
	return mustRead("read "+id, func(ctx context.Context, e *engine.Engine) (engine.Event, error) { return e.Event(ctx, id) })
}

func awaitTurn(holder, eventID string, deadline time.Duration) engine.Place {
	position, _ := mustCall(holder+" joins", func(ctx context.Context, e *engine.Engine) (engine.Place, error) {
		return e.Join(ctx, engine.JoinRequest{EventID: eventID, HolderID: holder})
	})
	ticket := position.Ticket
	for position.State == engine.QueueWaiting && kernel.Now() < deadline {
		if position.Reason == engine.ReasonGuarantee {
			count("line held by a guarantee")
		}
		time.Sleep(kernel.Between(time.Second/2, time.Second))
		position = mustRead(holder+" polls", func(ctx context.Context, e *engine.Engine) (engine.Place, error) { return e.QueuePlace(ctx, ticket) })
	}
	return position
}

// admit returns an admission token. The room must be a wideRoom.
func admit(holder string, ev *event) string {
	position := awaitTurn(holder, ev.id, never)
	if position.State != engine.QueueAdmitted {
		fail("waiting room", "%s has joined the queue of %s, and is %s: %s", holder, ev.id, position.State, position.Reason)
	}
	return position.AdmissionToken
}

func claimOfPair(ev *event, firstSeat int) engine.HoldRequest {
	return engine.HoldRequest{EventID: ev.id, SeatIDs: pair(firstSeat)}
}

func claimOfNights(nights []*event, seat int) (r engine.HoldRequest) {
	for _, ev := range nights {
		r.Items = append(r.Items, engine.ItemRequest{EventID: ev.id, SeatIDs: []string{seatID(seat)}})
	}
	return r
}

func (b *buyer) claimOwnSeats(r engine.HoldRequest) (callTimes, error) {
	r.HolderID = cmp.Or(r.HolderID, b.holder)
	r.IdempotencyKey = b.holder
	r.TTL = time.Hour
	b.request = r
	h, times, err := b.send(r)
	if err == nil {
		b.hold = h
		b.recordHold(h, times.start, times.end)
	}
	return times, err
}
