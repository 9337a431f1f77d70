package group_test

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/raftfsm/command/commandtest"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
)

// newCappedWorld returns a world with two more events, which have one early-bird ticket each.
func newCappedWorld(t *testing.T) (m *world, first, second uint32) {
	m = newWorld(t, commandtest.TightRoom())
	create := func(day int) uint32 {
		limits := inventory.HoldLimits{Types: &inventory.TypeLimits{{Name: "early", Tickets: 1}}}
		return m.ok(group.Envelope{Cmd: &shard.CreateEvent{ID: fmt.Sprint("b:2026-01-0", day), Chart: [32]byte{1}, Limits: limits}}).Event
	}
	return m, create(1), create(2)
}

// earlyBirds completes a claim with the same seat in each event.
func earlyBirds(c shard.Claim, seat uint32, events ...uint32) group.Envelope {
	terms := new(boxoffice.Terms)
	early := boxoffice.HoldTerms{Types: []boxoffice.TicketType{{Name: "early", Count: 1}}}
	for _, event := range events {
		c.Items = append(c.Items, inventory.Item{Event: event, Seats: []uint32{seat}})
		terms.Events = append(terms.Events, boxoffice.EventTerms{Event: event, HoldTerms: early})
	}
	c.Holder = []byte("ann")
	c.TTL = 60_000
	return group.Envelope{Cmd: &c, Terms: terms}
}

// propose is what a leader does with a claim.
func (m *world) propose(c group.Envelope) (out shard.Result) {
	if m.Decided(m.at+1, &c, &out) {
		return out
	}
	return m.do(c).Result
}

func TestAnyOfSkipsEventsWhoseTypeIsSoldOut(t *testing.T) {
	m, soldOut, open := newCappedWorld(t)
	anyOf := shard.Claim{Any: true}
	m.ok(earlyBirds(shard.Claim{}, 0, soldOut))
	m.ok(group.Envelope{Cmd: &shard.Hold{Event: open, Seats: []uint32{9}, Holder: []byte("bob"), TTL: 60_000}})

	outdated := earlyBirds(anyOf, 1, soldOut, open)
	outdated.Terms.Events[1].Settings = 2
	for _, step := range []struct {
		name  string
		claim group.Envelope
		err   error
		event uint32
	}{
		{"both events", earlyBirds(shard.Claim{}, 1, open, soldOut), boxoffice.ErrTypeSoldOut, soldOut},
		{"outdated terms", outdated, boxoffice.ErrSettingsChanged, open},
		{"a taken seat", earlyBirds(anyOf, 9, soldOut, open), inventory.ErrSeatsUnavailable, open},
		{"the second choice", earlyBirds(anyOf, 1, soldOut, open), nil, open},
		{"nothing left", earlyBirds(anyOf, 2, soldOut, open), boxoffice.ErrTypeSoldOut, soldOut},
	} {
		if out := m.propose(step.claim); out.Err != step.err || out.Event != step.event {
			t.Errorf("%s: %v in event %d, want %v in %d", step.name, out.Err, out.Event, step.err, step.event)
		}
	}
}

func TestRetriedPartOfBundleKeepsTheLastTicket(t *testing.T) {
	m, event, _ := newCappedWorld(t)
	part := earlyBirds(shard.Claim{Txn: shard.Txn{Home: 2, Bundle: 1}}, 0, event)
	first := m.ok(part)
	if again := m.propose(part); again.Err != nil || !again.Replayed || again.Number != first.Number {
		t.Errorf("the retry gets %+v", again)
	}
	if other := m.propose(earlyBirds(shard.Claim{Txn: shard.Txn{Home: 2, Bundle: 2}}, 1, event)); other.Err != boxoffice.ErrTypeSoldOut {
		t.Errorf("another bundle gets %+v", other)
	}
	if issued := m.Office.TicketsIssued(event); issued[0] != 1 {
		t.Errorf("%v tickets count", issued)
	}
}
