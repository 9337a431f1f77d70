package shard

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

// pair has two groups, 1 (home) and 2 (guest), and a reservation of seat 1 of the home's event and seat 2 of
// the guest's.
type pair struct {
	home, participant *world
	n                 uint32 // the bundle's number in the home group
}

const wait = 5_000

func newPair(t *testing.T) *pair {
	t.Helper()
	p := &pair{home: theatre(t, inventory.Rules{}, 2, "...."), participant: theatre(t, inventory.Rules{PerHolder: 3}, 1, "....")}
	p.n = p.home.ok(p.begin()).Number
	return p
}

func (p *pair) begin() (out Result) {
	p.home.s.Apply(p.home.now, &Begin{Groups: []uint16{2}, Wait: wait, Key: key(7, 7)}, &out)
	return out
}

func (p *pair) prepareHome() Result {
	c := items(night(0, 1))
	c.Txn = Txn{Bundle: p.n}
	return p.home.claim(c)
}

func (p *pair) prepareParticipant() Result {
	c := items(night(0, 2, inventory.AreaCode(0, 1)))
	c.Txn = Txn{Home: 1, Bundle: p.n}
	return p.participant.claim(c)
}

func (p *pair) decide(c Decide) (out Result) {
	c.Bundle = p.n
	p.home.s.Apply(p.home.now, &c, &out)
	return out
}

var bothParts = []Part{{Event: 0, Hold: 1}, {Group: 2, Event: 0, Hold: 1}}

func (p *pair) commit() Result {
	return p.decide(Decide{Commit: true, TTL: 10_000, Parts: bothParts})
}

// resolveAndAck resolves the bundle in the guest group with the home's state, and acknowledges that.
func (p *pair) resolveAndAck() {
	p.home.Helper()
	b, _ := p.home.s.Bundle(p.n)
	p.home.ok(p.resolve(b.State))
	p.home.ok(p.ack(b.State))
}

func (p *pair) resolve(st BundleState) (out Result) {
	c := Resolve{Txn: Txn{Home: 1, Bundle: p.n}, State: st, Currency: [3]byte{'E'}, Payment: []byte("pay")}
	c.Parts = []Part{{Group: 2, Event: 0, Hold: 1, Amount: 30}}
	p.participant.s.Apply(p.participant.now, &c, &out)
	return out
}

func (p *pair) ack(st BundleState) (out Result) {
	p.home.s.Apply(p.home.now, &Ack{Bundle: p.n, Group: 2, State: st}, &out)
	return out
}

// wantSeats fails the test unless both seats have the status want, and the guest's area has these counts.
func (p *pair) wantSeats(want string, held, booked uint32) {
	p.home.Helper()
	p.home.wantSeatsOf(0, "0"+want+"00")
	p.participant.wantSeatsOf(0, "00"+want+"0")
	p.participant.wantArea(0, held, booked)
}

// heldPair returns a pair whose bundle is held, which both groups know.
func heldPair(t *testing.T) *pair {
	t.Helper()
	p := newPair(t)
	p.home.ok(p.prepareHome())
	p.participant.ok(p.prepareParticipant())
	p.home.ok(p.commit())
	p.resolveAndAck()
	return p
}

func (p *pair) wantNothingPending() {
	p.home.Helper()
	if busy := append(p.home.s.BusyBundles(nil), p.participant.s.BusyBundles(nil)...); len(busy) > 0 {
		p.home.Fatalf("somebody still waits: %+v", busy)
	}
}

func TestTxnOfTwoGroups(t *testing.T) {
	p := newPair(t)
	a := p.home.ok(p.prepareHome())
	b := p.participant.ok(p.prepareParticipant())
	if a.Expires != never || b.Expires != never {
		t.Fatalf("a prepared hold ends by itself: %+v, %+v", a, b)
	}
	p.home.wantError(inventory.ErrUnknownHold, p.home.book(a.Number, a.Token))
	p.participant.wantError(inventory.ErrUnknownHold, p.participant.release(b.Number, b.Token))
	out := p.home.ok(p.commit())
	if out.Number != 1 || out.Token != a.Token || out.Expires != p.home.now+10_000 || out.Bundle != BundleHeld {
		t.Fatalf("answer is %+v", out)
	}
	p.resolveAndAck()
	p.wantNothingPending()
	if j, ok := p.participant.s.JoinedBundle(Txn{Home: 1, Bundle: p.n}); !ok || j.State != BundleHeld || j.Home != 1 || j.At != p.n {
		t.Fatalf("at the guest it is %+v", j)
	}
	p.wantSeats("1", 1, 0)
}

// A refused claim is told if the seats belong to an open bundle, because they may be free again in a moment.
func TestTxnUndecidedConflict(t *testing.T) {
	p := newPair(t)
	p.home.ok(p.prepareHome())
	p.participant.ok(p.prepareParticipant())
	undecided := func(w *world, seat uint32, want bool) {
		t.Helper()
		var settled Result
		w.s.RefuseHold(w.now, &Hold{Seats: []uint32{seat}, TTL: inventory.MinTTL, Holder: []byte("bob")}, &settled)
		for _, out := range []Result{w.hold(seat), w.claim(items(night(0, seat))), settled} {
			if w.wantError(inventory.ErrSeatsUnavailable, out).Conflicts[0].Undecided != want {
				t.Fatalf("conflicts are %+v", out.Conflicts)
			}
		}
	}
	undecided(p.home, 1, true)
	undecided(p.participant, 2, true)
	p.home.ok(p.commit())
	p.resolveAndAck()
	undecided(p.home, 1, false)
	undecided(p.participant, 2, false)
}

func TestTxnGuestNeverEndsByItself(t *testing.T) {
	p := heldPair(t)
	p.participant.wait(10 * inventory.Retention)
	p.participant.expire(1 << 20)
	p.wantSeats("1", 1, 0)
	p.home.wait(10_000)
	p.home.expire(9)
	if b := p.home.wantBundle(p.n, BundleEnded); !slices.Equal(b.Pending, []uint16{2}) {
		t.Fatalf("the guest is not to be told: %+v", b)
	}
	p.resolveAndAck()
	p.wantNothingPending()
	p.wantSeats("0", 0, 0)
	p.participant.wantHold(1, inventory.HoldReleased)
}

func TestTxnBookedAndCancelled(t *testing.T) {
	p := heldPair(t)
	var out Result
	p.home.s.Apply(p.home.now, &Book{Hold: 1, Amount: 70, Parts: []int64{70, 30}}, &out)
	p.home.ok(out)
	p.home.ok(p.ack(BundleHeld)) // outdated: the guest must still be told of the booking
	if b := p.home.wantBundle(p.n, BundleBooked); len(b.Pending) != 1 || b.Parts[1].Amount != 30 {
		t.Fatalf("bundle is %+v", b)
	}
	p.resolveAndAck()
	p.participant.ok(p.resolve(BundleBooked))
	p.participant.ok(p.resolve(BundleHeld))
	p.participant.ok(p.resolve(BundleEnded))
	p.wantNothingPending()
	p.wantSeats("2", 0, 1)
	if b, _ := p.participant.event().BookingInfo(1); b.Amount != 30 || b.Payment != "pay" || b.Holder != "ann" || p.participant.event().Bookings() != 1 {
		t.Fatalf("the guest's booking is %+v", b)
	}
	p.participant.s.Apply(p.participant.now, &Cancel{Booking: 1}, &out)
	p.participant.wantError(inventory.ErrUnknownBooking, out)
	p.home.ok(p.home.cancel(1))
	p.resolveAndAck()
	p.wantNothingPending()
	p.wantSeats("0", 0, 0)
	p.participant.ok(p.resolve(BundleBooked))
	p.wantSeats("0", 0, 0)
}

// A guest that missed the booking is told only of the cancellation.
func TestTxnCancelledBeforeTheGuestHeard(t *testing.T) {
	p := newPair(t)
	p.home.ok(p.prepareHome())
	p.participant.ok(p.prepareParticipant())
	p.home.ok(p.commit())
	p.home.ok(p.home.book(1, 0))
	p.home.ok(p.home.cancel(1))
	p.resolveAndAck()
	p.wantNothingPending()
	p.wantSeats("0", 0, 0)
}

func TestTxnGivenUp(t *testing.T) {
	p := newPair(t)
	p.home.ok(p.prepareHome())
	p.participant.ok(p.prepareParticipant())
	if out := p.home.ok(p.decide(Decide{Late: true})); out.Bundle != BundleOpen {
		t.Fatalf("given up too early: %+v", out)
	}
	p.home.wait(wait)
	if out := p.home.ok(p.decide(Decide{Late: true})); out.Bundle != BundleEnded {
		t.Fatalf("not given up: %+v", out)
	}
	p.home.wantError(ErrBundleEnded, p.commit())
	p.home.wantError(ErrBundleEnded, p.prepareHome())
	p.resolveAndAck()
	p.wantNothingPending()
	p.wantSeats("0", 0, 0)
	p.participant.wantError(ErrBundleEnded, p.prepareParticipant())
}

// A commit after the deadline gives the bundle up, even if no command has done so before.
func TestTxnCommittedTooLate(t *testing.T) {
	p := newPair(t)
	p.home.ok(p.prepareHome())
	p.participant.ok(p.prepareParticipant())
	p.home.wait(wait)
	p.home.wantError(ErrBundleEnded, p.commit())
	p.home.wantBundle(p.n, BundleEnded)
	p.resolveAndAck()
	p.wantSeats("0", 0, 0)
}

// A Claim that reaches the guest after the bundle was given up opens a bundle that nobody decides. Asking the
// home group ends it.
func TestTxnPreparedAfterGiveUp(t *testing.T) {
	p := newPair(t)
	p.home.ok(p.decide(Decide{}))
	if out := p.participant.ok(p.resolve(BundleEnded)); out.Bundle != BundleEnded {
		t.Fatalf("answer is %+v", out)
	}
	p.home.ok(p.ack(BundleEnded))
	p.wantNothingPending()
	p.participant.ok(p.prepareParticipant())
	busy := p.participant.s.BusyBundles(nil)
	if len(busy) != 1 || busy[0].Home != 1 || busy[0].At != p.n || busy[0].Since != p.participant.now {
		t.Fatalf("busy: %+v", busy)
	}
	answer := p.home.ok(p.decide(Decide{Late: true}))
	p.participant.ok(p.resolve(answer.Bundle))
	p.wantNothingPending()
	p.wantSeats("0", 0, 0)
}

// Each step of the transaction can be repeated, before and after the next one, and after a snapshot.
func TestTxnReplays(t *testing.T) {
	p := newPair(t)
	twice := func(step func() Result) Result {
		t.Helper()
		a := step()
		p.home.reload()
		p.participant.reload()
		home := p.home.s.Digest()
		participant := p.participant.s.Digest()
		b := step()
		if a.Err != nil || b.Err != nil || a.Number != b.Number || a.Token != b.Token || a.Bundle != b.Bundle || len(a.Granted) != len(b.Granted) {
			t.Fatalf("first %+v, again %+v", a, b)
		}
		if p.home.s.Digest() != home || p.participant.s.Digest() != participant {
			t.Fatal("the second time changed something")
		}
		return a
	}
	twice(p.begin)
	twice(p.prepareHome)
	twice(p.prepareParticipant)
	twice(p.commit)
	if out := p.home.ok(p.begin()); !out.Replayed || out.Bundle != 0 || out.Number != 1 {
		t.Fatalf("begun again after the end: %+v", out)
	}
	twice(func() Result { return p.resolve(BundleHeld) })
	twice(func() Result { return p.ack(BundleHeld) })
	p.home.ok(p.home.book(1, 0))
	twice(func() Result { return p.resolve(BundleBooked) })
	twice(func() Result { return p.ack(BundleBooked) })
	p.participant.ok(p.prepareParticipantAgain())
	p.wantNothingPending()
	p.wantSeats("2", 0, 1)
}

// prepareParticipantAgain repeats the participant's claim after the end, and fails unless it is refused.
func (p *pair) prepareParticipantAgain() Result {
	if out := p.prepareParticipant(); out.Err != ErrBundleEnded {
		return Result{Err: inventory.ErrBadRequest}
	}
	return Result{}
}

func TestTxnBeginRefusals(t *testing.T) {
	p := newPair(t)
	for name, c := range map[string]struct {
		Begin
		want error
	}{
		"no event":        {Begin{Event: 9, Wait: 1}, ErrUnknownEvent},
		"no wait":         {Begin{}, inventory.ErrBadRequest},
		"too long":        {Begin{Wait: inventory.MaxTTL + 1}, inventory.ErrBadRequest},
		"itself":          {Begin{Wait: 1, Groups: []uint16{0}}, inventory.ErrBadRequest},
		"groups unsorted": {Begin{Wait: 1, Groups: []uint16{3, 2}}, inventory.ErrBadRequest},
		"no such group":   {Begin{Wait: 1, Groups: []uint16{MaxGroups + 1}}, inventory.ErrBadRequest},
		"another print":   {Begin{Wait: 1, Key: key(7, 8)}, inventory.ErrIdempotencyMismatch},
	} {
		p.home.unchanged(func() {
			var out Result
			p.home.s.Apply(p.home.now, &c.Begin, &out)
			if out.Err != c.want {
				t.Errorf("%s: %v, want %v", name, out.Err, c.want)
			}
		})
	}
}

func TestTxnCommitRefusals(t *testing.T) {
	p := newPair(t)
	p.home.ok(p.prepareHome())
	p.participant.ok(p.prepareParticipant())
	first, second := bothParts[0], bothParts[1]
	for name, c := range map[string]Decide{
		"no parts":          {TTL: inventory.MinTTL},
		"too short":         {TTL: inventory.MinTTL - 1, Parts: bothParts},
		"the guest's first": {TTL: inventory.MinTTL, Parts: []Part{second, first}},
		"one is missing":    {TTL: inventory.MinTTL, Parts: []Part{second}},
		"one is too many":   {TTL: inventory.MinTTL, Parts: []Part{first, {Event: 1, Hold: 1}}},
		"another hold":      {TTL: inventory.MinTTL, Parts: []Part{{Event: 0, Hold: 2}, second}},
		"a part twice":      {TTL: inventory.MinTTL, Parts: []Part{first, first}},
		"another group":     {TTL: inventory.MinTTL, Parts: []Part{first, {Group: 3, Event: 0, Hold: 1}}},
		"booked already":    {TTL: inventory.MinTTL, Parts: []Part{{Event: 0, Hold: 1, Booking: 1}, second}},
	} {
		c.Commit = true
		p.home.unchanged(func() {
			if out := p.decide(c); out.Err != inventory.ErrBadRequest {
				t.Errorf("%s: %v", name, out.Err)
			}
		})
	}
	p.n = 99
	p.home.wantError(ErrUnknownBundle, p.commit())
	p.home.wantError(ErrUnknownBundle, p.ack(BundleHeld))
	if out := p.participant.ok(p.resolve(BundleBooked)); out.Bundle != BundleEnded {
		t.Errorf("one that never came: %+v", out)
	}
	p.participant.s.Apply(p.participant.now, &Decide{Bundle: 1}, &Result{})
	p.wantSeats("1", 1, 0)
}
