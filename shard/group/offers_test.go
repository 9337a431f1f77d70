package group_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/frame/frametest"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/waitroom"
)

func newRun(t testing.TB) *run {
	r := &run{TB: t, Group: group.New(), now: 1_800_000_000_000}
	r.must(&shard.Upgrade{Version: shard.RequestsVersion})
	return r
}

// restored returns a replica that has read a snapshot, and archived what has ended.
func (r *run) restored() *run {
	twin := &run{TB: r.TB, now: r.now}
	if err := twin.Restore(bytes.NewReader(machineBytes(r, r.Freeze())), new(frametest.Archive), 0); err != nil {
		r.Fatal(err)
	}
	return twin
}

func pairOfSeats(int) waitroom.Request { return waitroom.Request{Quantity: 2} }

// A replica keeps the deadlines of ended admissions until their time, unless it was restored since.
func TestOutdatedDeadlinesDoNotShareAStep(t *testing.T) {
	r := newRun(t)
	r.create(hall(50), 4)
	for event := range uint32(4) {
		r.queue(event, waitroom.Config{}, 1)
		r.must(&waitroom.Leave{Room: event, Ticket: 1})
	}
	r.tour(striped(5000, 5000), 1, inventory.Rules{})
	r.ask(4, 1000, pairOfSeats)
	r.now += hour
	twin := r.restored()
	if admit := (&waitroom.Admit{Limit: 200, Shared: true}); r.must(admit).Count != twin.must(admit).Count {
		t.Error("the replicas have admitted different numbers")
	}
}

func TestAdmitDoesNotWaitForTheWaitingListsStep(t *testing.T) {
	r := newRun(t)
	r.tour(striped(4000, 4000), 1, inventory.Rules{})
	r.must(&shard.Block{Seats: seats(0, 4000)})
	for i := range 3000 {
		r.must(&boxoffice.JoinWaitlist{Wish: boxoffice.Wish{Quantity: 1}, Holder: fmt.Append(nil, "party ", i), Offer: hour})
	}
	r.ask(0, 1, pairOfSeats)
	r.must(&shard.Block{Seats: seats(0, 4000), Unblock: true})
	if !r.Office.IsOffering(0) {
		t.Fatal("the round was not interrupted")
	}
	r.now += 60_000
	for range 5 {
		r.must(&waitroom.Admit{Limit: stepLimit, Shared: true})
	}
	if o, _ := r.Rooms.PendingOffer(waitroom.TicketRef{Ticket: 1}); o.Hold != 3001 {
		t.Errorf("the request has got %+v", o)
	}
}

// ballot returns a group in which holder "0" has just been offered hold 1 for a day. Other holds live for an hour at most.
func ballot(t *testing.T) *run {
	r := newRun(t)
	r.create(hall(50), 1)
	r.must(&boxoffice.LimitHolds{IfVersion: 1, Limits: inventory.HoldLimits{Life: 3600, Offers: &inventory.OfferRules{HoldSeconds: 600}}})
	r.must(&waitroom.OpenRoom{ID: "ballot", Config: waitroom.Config{MaxActive: 1, NewPerMinute: 1, FirstUse: 24 * hour, Session: 1000}})
	r.ask(0, 1, pairOfSeats)
	return r
}

func TestOfferAcceptedAtTheLastMomentCanBePaid(t *testing.T) {
	r := ballot(t)
	r.pass(24*time.Hour - time.Second)
	r.must(&group.Accept{Hold: 1, Holder: []byte("0")})
	r.pass(599 * time.Second)
	r.buy(0, 1)
}

func TestEndedEventsForgetTheirAdmissions(t *testing.T) {
	for _, end := range []opcode.Command{&boxoffice.CancelEvent{}, &boxoffice.DeleteEvent{ID: "event 0"}} {
		r := ballot(t)
		r.must(&waitroom.SetContact{Ticket: 1, Contact: waitroom.Contact{Email: "a@example.org"}})
		r.must(&shard.Release{Hold: 1})
		r = r.restored()
		news := r.State.Feed(0, 1, nil)[0]
		r.must(end)
		if news.Kind != inventory.NewsAdmitted || r.State.NewestPosition(&news) != 0 {
			t.Errorf("after %T the feed has %+v", end, news)
		}
	}
}

func TestCheckComparesPendingHoldsWithAdmissions(t *testing.T) {
	for name, corrupt := range map[string]func(*run){
		"a hold without an admission": func(r *run) { r.State.Own(0).MarkPending(r.hold(0, []uint32{40})) },
		"only the room has accepted":  func(r *run) { r.Rooms.SettleOffer(waitroom.TicketRef{Ticket: 1}, 0, 0) },
		"only the event has accepted": func(r *run) { _ = r.State.Accept(r.now, 0, 1, []byte("0"), new(inventory.Outcome)) },
	} {
		r := ballot(t)
		corrupt(r)
		if r.Check() == nil || r.Restore(bytes.NewReader(machineBytes(t, r.Freeze())), nil, 0) == nil {
			t.Errorf("%s passes", name)
		}
	}
}

func TestClaimWithoutItemsAcceptsNothing(t *testing.T) {
	r := ballot(t)
	pass := waitroom.TicketRef{Ticket: 1}
	r.must(&waitroom.Enter{TicketRef: pass})
	var out group.Result
	r.Apply(r.Advance(r.now+1000), &group.Envelope{Cmd: &shard.Claim{Admitted: true, Holder: []byte("0")}, Admission: pass}, &out)
	if out.Err != inventory.ErrBadRequest {
		t.Error(out.Err)
	}
}

// FuzzRequests applies random commands, many of which no engine would propose, to two replicas. One is often restored, and archives
// what it can. The models in proptest check who gets which seats.
func FuzzRequests(f *testing.F) {
	for seed := range uint64(6) {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, seed uint64) {
		r := newRun(t)
		rng := rand.New(rand.NewPCG(seed, 0))
		spec := striped(50, 10)
		spec.Areas = hall(6).Areas
		r.tour(spec, []int{1, 2, waitroom.MaxNights}[seed%3], inventory.Rules{PerHolder: 6, Gated: true})
		r.ask(0, 3, pairOfSeats)
		for range 20 {
			if rng.IntN(10) == 0 && r.BeginEra([32]byte{1}, r.now) != nil {
				t.Fatal("no era begins")
			}
			twin := r.restored()
			frozen := r.Freeze()
			before := machineBytes(t, frozen)
			for range 20 {
				r.now += []int64{0, 0, 1000, hour / 8}[rng.IntN(4)]
				applyToBoth(r, twin, r.randomCommand(rng))
			}
			for steps := 0; r.Rooms.Due(r.now); steps++ {
				applyToBoth(r, twin, &group.Envelope{Cmd: &waitroom.Admit{Limit: stepLimit, Shared: true}})
				if steps > 20 {
					t.Fatal("the rooms stay due")
				}
			}
			if err := r.Check(); err != nil {
				t.Fatal(err)
			}
			if !bytes.Equal(before, machineBytes(t, frozen)) || r.Digest() != twin.Digest() {
				t.Fatalf("a frozen state has changed, or the digests differ: %x and %x", r.Digest(), twin.Digest())
			}
		}
	})
}

func applyToBoth(r, twin *run, e *group.Envelope) {
	var early, out, other group.Result
	decided := e.IsClaim() && r.Decided(r.now, e, &early.Result)
	r.Apply(r.Advance(r.now), e, &out)
	twin.Apply(twin.Advance(r.now), e, &other)
	if out.Err != other.Err || out.Count != other.Count || decided && out.Err != early.Err {
		r.Fatalf("%#v: %+v, on the other replica %+v, and from memory %v", e.Cmd, out, other, early.Err)
	}
}

func (r *run) randomCommand(rng *rand.Rand) *group.Envelope {
	who := rng.IntN(6)
	event := uint32(rng.IntN(min(r.State.Events(), 3)))
	holder := fmt.Append(nil, who)
	pass := waitroom.TicketRef{Room: uint32(rng.IntN(r.Rooms.Len()))}
	entrant := asker(who, ranked(1+rng.IntN(4), rng.IntN(6)))
	if rng.IntN(2) == 0 {
		entrant.Request[rng.IntN(len(entrant.Request))] = byte(rng.Uint32())
	}
	wanted, _ := waitroom.Prefer(rng.Perm(min(r.State.Events(), 3))[rng.IntN(2):]...)
	entrant.Wanted = wanted
	pass.Ticket, _ = r.Rooms.Room(pass.Room).Find(entrant.ID)
	ticket, _ := r.Rooms.Room(pass.Room).Ticket(pass.Ticket, r.now)
	o := ticket.Offer
	last := r.State.Event(uint32(r.State.Events() - 1))
	offers, names := widestRules()
	join := &waitroom.Join{Room: pass.Room, Requests: true, Entrants: []waitroom.Entrant{entrant}}
	commands := []opcode.Command{
		join, join, join, join,
		&waitroom.AllowRequests{Room: pass.Room, Names: names},
		&waitroom.SetRequest{TicketRef: pass, Request: entrant.Request},
		&waitroom.SetContact{TicketRef: pass, Contact: waitroom.Contact{Email: "a@example.org"}},
		&waitroom.Set{Room: pass.Room, Mask: waitroom.SetMaxActive, MaxActive: uint32(1 + who)},
		&waitroom.Leave{Room: pass.Room, Ticket: pass.Ticket},
		&waitroom.Enter{TicketRef: pass, Event: event},
		&waitroom.Admit{Limit: 2, Shared: true},
		&group.Accept{Event: o.Event, Hold: o.Hold, Holder: holder},
		&shard.Claim{Items: best(1, 3).Items, TTL: hour, Holder: holder, Admitted: true, ByLine: pass.Room > 0},
		&shard.Book{Event: o.Event, Hold: o.Hold, Currency: euro},
		&shard.Release{Event: o.Event, Hold: o.Hold},
		&shard.Expire{Limit: 8},
		&boxoffice.JoinWaitlist{Event: event, Wish: boxoffice.Wish{Quantity: 4, Among: 1}, Holder: holder, Entrant: entrant.ID, Offer: hour},
		&boxoffice.ChangeEvent{
			Event: event, OnsaleAt: r.now + rng.Int64N(2)*hour/2, OffsaleAt: r.now * int64(who/5), Rules: inventory.Rules{PerHolder: uint32(2 * who), Gated: true},
			Channels: inventory.ChannelChanges{{Name: "club", Hash: [16]byte{1}, SetSeats: true, IfFree: inventory.SeatRuns{{First: 20, Count: 10}}}},
			Limits: inventory.HoldLimits{Offers: offers, Presales: &[]inventory.Presale{
				{Channel: "club", From: []int64{-1, r.now, r.now + hour/4}[rng.IntN(3)], AllSeats: rng.IntN(2) == 0},
			}},
		},
		&waitroom.OpenRoom{ID: "tour", Event: last.No()},
	}
	if rng.IntN(4) == 0 {
		commands = append(commands, &boxoffice.DeleteEvent{ID: fmt.Sprint("event ", event)},
			&shard.CreateEvent{ID: fmt.Sprint("event ", r.State.Events()), Chart: last.Chart(), Plan: last.PlanSum(), Rules: last.Rules(), Limits: last.HoldLimits()})
	}
	e := &group.Envelope{Cmd: commands[rng.IntN(len(commands))]}
	if e.IsClaim() {
		e.Admission = pass
	}
	return e
}
