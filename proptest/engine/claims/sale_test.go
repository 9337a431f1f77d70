package claims

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/proptest/process"
)

// sale is one run: new events on a site, beside their model.
type sale struct {
	*site
	t          *testing.T
	dice       property.Dice
	events     []*event
	admissions []*admission // the newest last
	made       []*claim     // all claims so far
	trace      []string     // what has happened, for the message of a failure
}

func (s *site) newSale(t *testing.T, seed uint64) *sale {
	x := &sale{site: s, t: t, dice: property.Seeded(seed), trace: []string{fmt.Sprint("USHER_PROPTEST_SEED=", seed)}}
	s.sales++
	venue := fmt.Sprint("venue", s.sales)
	x.events = []*event{
		{room: "series", settings: everything},
		{room: "series", fee: 100, perHolder: 4},
		{room: "own"},
		{fee: 150, children: true, voucherUses: 1, orphans: engine.OrphansForbid},
		{},
	}
	for i, e := range x.events {
		spec := engine.EventSpec{VenueID: venue, EventDate: fmt.Sprintf("2099-05-%02d", i+1), ChartID: "hall", HoldSeconds: holdSeconds, IdempotencyKey: "create"}
		e.writeTo(&spec)
		if e.room != "" {
			spec.Series = venue + e.room
			spec.WaitingRoom = &engine.WaitingRoom{MaxActive: 1000, NewPerMinute: 1_000_000, SessionSeconds: sessionSeconds, FirstUseSeconds: firstUseSeconds}
		}
		e.id = must(x, func(n *node) (engine.Event, error) { return n.CreateEvent(t.Context(), spec) }).EventID
		e.keys = map[string]*hold{}
	}
	return x
}

func (x *sale) note(format string, args ...any) {
	x.trace = append(x.trace, fmt.Sprintf(format, args...))
}

func (x *sale) fail(format string, args ...any) {
	x.t.Helper()
	x.t.Fatalf("%s\nin the sale with %s, after:\n%s", fmt.Sprintf(format, args...), x.trace[0], strings.Join(x.trace[max(1, len(x.trace)-25):], "\n"))
}

// must makes a call that is safe to retry at any node, until it succeeds.
func must[T any](x *sale, call func(*node) (T, error)) (v T) {
	x.t.Helper()
	err := process.Poll(func() (err error) {
		v, err = call(property.Pick(x.dice, x.nodes...))
		if err != nil && len(x.nodes) == 1 {
			x.fail("%v", err) // only a cluster has elections to wait for
		}
		return err
	})
	if err != nil {
		x.fail("%v", err)
	}
	return v
}

// call is some claims that go to one entry point of one node.
type call struct {
	entryPoint
	at     *node
	claims []*claim
}

// outcome is a claim with its response.
type outcome struct {
	*claim
	via string
	got response
}

// send makes all calls at the same time, and runs meanwhile beside them. It retries undecided claims that have a key, and returns
// false if one without a key stays undecided.
func (x *sale) send(calls []call, meanwhile func()) (all []outcome, decided bool) {
	ctx, cancel := context.WithTimeout(x.t.Context(), process.Timeout)
	defer cancel()
	responses := make([][]response, len(calls))
	var pending sync.WaitGroup
	for i, c := range calls {
		rs := make([]engine.HoldRequest, len(c.claims))
		for k := range rs {
			rs[k] = c.claims[k].HoldRequest
		}
		pending.Go(func() { responses[i] = c.send(ctx, c.at, rs) })
	}
	meanwhile()
	pending.Wait()
	for i, c := range calls {
		for k, one := range c.claims {
			got := responses[i][k]
			if got.Code == undecided && len(x.nodes) > 1 {
				if one.IdempotencyKey == "" {
					return nil, false
				}
				x.seen["retry of an undecided claim"]++
				got = must(x, func(n *node) (r response, err error) {
					r = c.send(ctx, n, []engine.HoldRequest{one.HoldRequest})[0]
					if r.Code == undecided {
						err = fmt.Errorf("%s: %s", c.name, r.Details)
					}
					return r, err
				})
			}
			all = append(all, outcome{one, c.name, got})
		}
	}
	return all, true
}

// explain applies simultaneous claims to the model, in an order in which the model gives their responses.
//
// No search is needed. Only a grant changes what other claims get, and fencing tokens tell the order of an event's grants. So all
// other responses are accepted as soon as the model gives them, and then comes the next grant.
func (x *sale) explain(pending []outcome) {
	x.t.Helper()
	slices.SortStableFunc(pending, func(a, b outcome) int { return cmp.Compare(a.got.Token, b.got.Token) })
	for len(pending) > 0 {
		i := slices.IndexFunc(pending, func(o outcome) bool { v := decide(o.claim); return !v.grants() && v.allows(o) })
		if i < 0 {
			i = slices.IndexFunc(pending, func(o outcome) bool { v := decide(o.claim); return v.grants() && v.allows(o) })
		}
		if i < 0 {
			var b strings.Builder
			for _, o := range pending {
				fmt.Fprintf(&b, "\n%s\n   got %v\n  want %v", o, o.got, decide(o.claim).responses)
			}
			x.fail("no order of these claims explains their responses:%s", &b)
		}
		x.accept(pending[i])
		pending = slices.Delete(pending, i, i+1)
	}
}

func (o outcome) String() string {
	r := apiRequest(o.HoldRequest)
	s := fmt.Sprintf("%s %s, key %q", o.via, r.Body, r.Key)
	if o.shown != nil {
		s += fmt.Sprintf(", admission of %s to room %s (%s)", o.shown.holder, o.shown.room, o.shown.state)
	}
	return s
}

// allows reports whether a response is correct.
func (v *verdict) allows(o outcome) bool {
	got := o.got
	if v.grants() {
		ttl := cmp.Or(o.TTL, holdSeconds*time.Second)
		older := func(h *hold) bool {
			return h.first.Token < got.Token && h.first.Version < got.Version && h.first.HoldID != got.HoldID
		}
		if got.ExpiresAt.Sub(got.ServerTime) != ttl || slices.ContainsFunc(o.event.holds, func(h *hold) bool { return !older(h) }) {
			return false
		}
		got.stamp = stamp{}
	}
	return slices.ContainsFunc(v.responses, func(want response) bool { return want.String() == got.String() })
}

// accept applies a claim whose response is correct.
func (x *sale) accept(o outcome) {
	v := decide(o.claim)
	e := o.event
	x.note("%s: %s%s %s", o, o.got.Code, o.got.Details, o.got.SeatIDs)
	x.count(o, &v)
	if v.begins && o.shown.state == unused {
		o.shown.state = inSession
		o.shown.deadline = x.now().Add(sessionSeconds * time.Second)
	}
	if !v.grants() {
		return
	}
	h := &hold{claim: o.claim, first: o.got, seats: v.seats, status: engine.HoldHeld}
	if e.room != "" {
		h.session = o.shown
	}
	e.holds = append(e.holds, h)
	if o.IdempotencyKey != "" {
		e.keys[o.IdempotencyKey] = h
	}
}

// compare checks the seats of an event, as the leader has them.
func (x *sale) compare(e *event) {
	x.t.Helper()
	ctx := engine.WithConsistency(x.t.Context(), engine.Leader)
	m := must(x, func(n *node) (*engine.SeatMap, error) { return n.SeatMap(ctx, e.id, 0) })
	for n, want := range e.status() {
		if got := m.Status(n).String(); got != want {
			x.fail("seat %s of %s is %s, want %s", seatID(n), e.id, got, want)
		}
	}
}

func (x *sale) position(a *admission) engine.Place {
	ctx := engine.WithConsistency(x.t.Context(), engine.Leader)
	return must(x, func(n *node) (engine.Place, error) { return n.QueuePlace(ctx, a.ticket) })
}

// compareSession checks what the waiting room says about an admission.
func (x *sale) compareSession(a *admission) {
	x.t.Helper()
	p := x.position(a)
	got := over
	switch {
	case p.State == engine.QueueAdmitted && p.SessionStarted:
		got = inSession
	case p.State == engine.QueueAdmitted:
		got = unused
	case p.Reason == "not_used":
		got = expired
	}
	if got != a.state || x.clock != nil && !a.ended() && !p.ExpiresAt.Equal(a.deadline) {
		x.fail("the admission of %s to room %s is %s until %v, want %s until %v", a.holder, a.room, got, p.ExpiresAt, a.state, a.deadline)
	}
}
