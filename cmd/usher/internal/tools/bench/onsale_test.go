//go:build slow

package bench

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

// The crowd has the scenario's results, and is the same for the same seed.
func TestOnsaleCrowd(t *testing.T) {
	fans := newCrowdOf(0.01, 7)
	same := newCrowdOf(0.01, 7)
	other := newCrowdOf(0.01, 8)
	if len(fans) != 55_000 {
		t.Fatalf("%d people", len(fans))
	}
	differs := 0
	var first [onsaleNights]int
	early := 0
	gold := 0
	for i, f := range fans {
		if f != same[i] {
			t.Fatalf("person %d is %+v, then %+v", i, f, same[i])
		}
		differs += toInt(f != other[i])
		first[f.first]++
		early += toInt(f.arrives < 0)
		gold += toInt(f.tier == 1)
		if int64(f.arrives) < -lobbyOpens || f.Party < 1 || f.Party > onsaleHolder || int(f.otherNights) >= onsaleNights {
			t.Fatalf("person %d: %+v", i, f)
		}
	}
	if first != [onsaleNights]int{21_000, 18_000, 16_000} {
		t.Errorf("first choices: %v", first)
	}
	near := func(what string, n int, share float64) {
		if got := float64(n) / float64(len(fans)); math.Abs(got-share) > 0.01 {
			t.Errorf("%s: %.3f of all, want %.3f", what, got, share)
		}
	}
	near("in the lobby", early, inLobby)
	near("gold", gold, 0.05)
	if differs < len(fans)/2 {
		t.Errorf("another seed changes %d people only", differs)
	}
}

func toInt(b bool) int {
	if b {
		return 1
	}
	return 0
}

func TestFanWants(t *testing.T) {
	f := fan{first: 2, otherNights: 1}
	for i, want := range []int{2, 0} {
		if night, ok := f.wants(i); !ok || night != want {
			t.Errorf("night %d: %d, %v", i, night, ok)
		}
	}
	if _, ok := f.wants(2); ok {
		t.Error("a third night")
	}
}

// People with a longer estimated wait are more likely to leave, but never certain to.
func TestLeaves(t *testing.T) {
	last := 0.0
	for _, told := range []time.Duration{0, time.Minute, 30 * time.Minute, time.Hour} {
		p := leaveProbability(told, minute)
		if p <= last || p >= 0.05 {
			t.Errorf("told %v: %v", told, p)
		}
		last = p
	}
	if a, b := leaveProbability(time.Minute, minute), leaveProbability(time.Minute, 2*minute); math.Abs((1-a)*(1-a)-(1-b)) > 1e-12 {
		t.Errorf("two minutes are not twice one: %v, %v", a, b)
	}
}

func TestSchedule(t *testing.T) {
	var d fanSchedule
	rng := rand.New(rand.NewPCG(1, 1))
	for i := range 2000 {
		d.add(rng.Int64N(1000), uint32(i), toReconsider)
	}
	last := int64(-1)
	n := 0
	for now := int64(0); now <= 1000; now += 100 {
		for {
			e, ok := d.due(now)
			if !ok {
				break
			}
			if e.at < last || e.at > now || e.at <= now-100 {
				t.Fatalf("at %d: %+v after one of %d", now, e, last)
			}
			last = e.at
			n++
		}
	}
	if n != 2000 || len(d) != 0 {
		t.Errorf("%d of 2000 came, %d are left", n, len(d))
	}
}

func TestMostWithin(t *testing.T) {
	for _, c := range []struct {
		times []int64
		span  int64
		want  int
	}{
		{nil, 60, 0}, {[]int64{5}, 60, 1}, {[]int64{0, 59}, 60, 2}, {[]int64{0, 60}, 60, 1}, {[]int64{0, 30, 60, 61, 89}, 60, 4},
	} {
		if got := mostWithin(c.times, c.span); got != c.want {
			t.Errorf("%v within %d: %d, want %d", c.times, c.span, got, c.want)
		}
	}
}

// The sale's ledger counts each seat that is granted before an earlier hold of it has ended, and no others.
func TestOnsaleLedger(t *testing.T) {
	s := &onsale{index: chart.NewIndex(plainChart(10))}
	for night := range s.heldUntil {
		s.heldUntil[night] = make([]int64, 10)
	}
	grant := func(night int, seat string, from, until int64) *engineCall {
		x := &engineCall{night: night}
		x.hold = engine.Hold{SeatIDs: []string{seat}, HeldAt: time.UnixMilli(from), ExpiresAt: time.UnixMilli(until)}
		s.recordGrant(x)
		return x
	}
	want := func(n int64, what string) {
		t.Helper()
		if s.DoubleAllocations != n {
			t.Errorf("%s: %d double allocations, want %d", what, s.DoubleAllocations, n)
		}
	}
	grant(0, "3", 100, 200)
	grant(1, "3", 100, 200)
	grant(0, "4", 100, 200)
	want(0, "three seats")
	grant(0, "3", 199, 300)
	want(1, "before it has expired")
	x := grant(0, "3", 300, 400)
	want(1, "at the moment it expires")
	s.setHeldUntil(x, 0)
	x = grant(0, "3", 310, 400)
	want(1, "given back")
	s.setHeldUntil(x, bookedForever)
	grant(0, "3", 1<<40, 1<<41)
	want(2, "booked")
}

// Any fault in a report makes the command fail.
func TestOnsaleVerdict(t *testing.T) {
	for name, c := range map[string]onsaleColumn{
		"double": {Audit: Audit{DoubleAllocations: 1}}, "lost": {Audit: Audit{LostGrants: 1}}, "active": {OverActive: 1}, "minute": {OverMinute: 1},
	} {
		if (&onsaleReport{With: &c}).Verdict() == nil || (&onsaleReport{Without: &c}).Verdict() == nil {
			t.Errorf("%s: no error", name)
		}
	}
	if err := (&onsaleReport{With: &onsaleColumn{}}).Verdict(); err != nil {
		t.Error(err)
	}
}
