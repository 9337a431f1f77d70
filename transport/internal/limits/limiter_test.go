package limits

import (
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/problem"
)

func newLimiter(t testing.TB, change map[Limit]int) *Limiter {
	t.Helper()
	var v Rates
	for limit, figure := range change {
		v[limit] = figure
	}
	l, err := NewLimiter(v, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func buyerCaller(holder, address string) engine.Caller {
	return engine.Caller{Identity: &access.Identity{Role: access.Buyer, Name: "web", Holder: holder}, Address: netip.MustParseAddr(address)}
}

// refusedBy returns the name of the limit that refused, and how long to wait; "" if nothing did.
func refusedBy(t *testing.T, err error) (string, time.Duration) {
	t.Helper()
	if err == nil {
		return "", 0
	}
	var p *problem.Problem
	if !errors.As(err, &p) || p.Code != "rate_limited" {
		t.Fatal(err)
	}
	name, _, _ := strings.Cut(p.Detail, ":")
	return name, p.RetryAfter
}

func TestCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLimiter(t, map[Limit]int{HolderCalls: 2, AddressCalls: 5, KeyCalls: 3})
		ann := buyerCaller("ann", "198.51.100.1")
		made := func(c engine.Caller) (n int) {
			for l.Call(c) == nil {
				n++
			}
			return n
		}
		if n := made(ann); n != 20 {
			t.Errorf("a holder made %d calls at once, want those of 10 seconds", n)
		}
		if by, wait := refusedBy(t, l.Call(ann)); by != "holder-calls" || wait != time.Second/2 {
			t.Error(by, wait)
		}
		time.Sleep(3 * time.Second)
		if n := made(ann); n != 6 {
			t.Errorf("after 3 seconds: %d calls", n)
		}
		// Others at the address have what is left of it, and a refusal costs them nothing of their own.
		bob := buyerCaller("bob", "198.51.100.1")
		time.Sleep(time.Hour)
		byAnn := made(ann)
		byBob := made(bob)
		byCid := made(buyerCaller("cid", "198.51.100.1"))
		if byAnn != 20 || byBob != 20 || byCid != 10 {
			t.Error(byAnn, byBob, byCid)
		}
		if by, _ := refusedBy(t, l.Call(buyerCaller("cid", "198.51.100.1"))); by != "address-calls" {
			t.Error(by)
		}
		if n := made(buyerCaller("cid", "198.51.100.2")); n != 10 {
			t.Errorf("elsewhere: %d", n)
		}
		// All addresses of a client's network with IPv6 count as one.
		visitor := func(address string) engine.Caller {
			return engine.Caller{Identity: &access.Identity{}, Address: netip.MustParseAddr(address)}
		}
		byFirst := made(visitor("2001:db8::1"))
		bySameNetwork := made(visitor("2001:db8:0:ff00::2:3"))
		byOtherNetwork := made(visitor("2001:db8:1::1"))
		if byFirst != 50 || bySameNetwork != 0 || byOtherNetwork != 50 {
			t.Error(byFirst, bySameNetwork, byOtherNetwork)
		}
		// Behind a proxy that does not tell them apart, there is room for many.
		if a, b := made(visitor("10.0.0.1")), made(engine.Caller{Identity: &access.Identity{}}); a != proxyFactor*50 || b != 0 {
			t.Error(a, b)
		}
		if n := made(engine.Caller{Identity: &access.Identity{Role: access.Shop, Name: "web"}}); n != 30 {
			t.Errorf("a shop: %d", n)
		}
		for range 10_000 {
			if err := l.Call(engine.Caller{}); err != nil {
				t.Fatal("a trusted caller was limited:", err)
			}
		}
		var metric dto.Metric
		if err := l.refused[HolderCalls].Write(&metric); err != nil || metric.Counter.GetValue() < 3 {
			t.Errorf("the metric has %v refusals, %v", metric.Counter.GetValue(), err)
		}
	})
}

// TestHolds: what counts are holds that are let go.
func TestHolds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLimiter(t, map[Limit]int{HolderHolds: 12})
		ann := buyerCaller("ann", "198.51.100.1")
		made := 0
		hold := func() string {
			decided, err := l.Hold(ann)
			if err != nil {
				by, wait := refusedBy(t, err)
				return fmt.Sprint(by, " ", wait)
			}
			made++
			decided(fmt.Sprint("hold", made))
			return ""
		}
		for range 1000 { // who buys may go on forever
			if by := hold(); by != "" {
				t.Fatal(by)
			}
			l.Booked(fmt.Sprint("hold", made))
			l.Booked(fmt.Sprint("hold", made)) // the buyer's page asks again
		}
		for range 1000 { // refused claims cost nothing
			decided, err := l.Hold(ann)
			if err != nil {
				t.Fatal(err)
			}
			decided("")
		}
		for range 12 {
			if by := hold(); by != "" {
				t.Fatal(by)
			}
		}
		if by := hold(); by != "holder-holds 5m0s" {
			t.Error(by)
		}
		time.Sleep(5 * time.Minute)
		if by := hold() + hold(); by != "holder-holds 5m0s" {
			t.Error(by)
		}
		l.Booked("hold1003")
		// The answer to a claim that is repeated costs nothing more.
		for range 5 {
			decided, err := l.Hold(ann)
			if err != nil {
				t.Fatal(err)
			}
			decided("hold1004")
		}
	})
}

func TestSockets(t *testing.T) {
	l := newLimiter(t, map[Limit]int{HolderSockets: 2, AddressSockets: 3, HolderJoins: 1})
	open := func(holder string) (func(), string) {
		ended, err := l.Open(buyerCaller(holder, "198.51.100.1"))
		by, _ := refusedBy(t, err)
		return ended, by
	}
	end, _ := open("ann")
	_, _ = open("ann")
	if _, by := open("ann"); by != "holder-sockets" {
		t.Error(by)
	}
	_, _ = open("bob")
	if _, by := open("bob"); by != "address-sockets" {
		t.Error(by)
	}
	end()
	end()
	if _, by := open("bob"); by != "" {
		t.Error(by)
	}
	if _, by := open("cid"); by != "address-sockets" {
		t.Error(by)
	}
	if err := l.Join(buyerCaller("ann", "198.51.100.1")); err != nil {
		t.Error(err)
	}
	if by, _ := refusedBy(t, l.Join(buyerCaller("ann", "198.51.100.1"))); by != "holder-joins" {
		t.Error(by)
	}
}

// TestOff: a negative figure means no limit.
func TestOff(t *testing.T) {
	l := newLimiter(t, map[Limit]int{HolderCalls: -1, AddressCalls: -1})
	for range 100_000 {
		if err := l.Call(buyerCaller("ann", "198.51.100.1")); err != nil {
			t.Fatal(err)
		}
	}
}

// BenchmarkCall has a million holders, each at an address of its own.
func BenchmarkCall(b *testing.B) {
	const callers = 1 << 20
	all := make([]engine.Caller, callers)
	for i := range all {
		all[i] = buyerCaller(fmt.Sprint(i), netip.AddrFrom4([4]byte{93, byte(i >> 16), byte(i >> 8), byte(i)}).String())
	}
	l := newLimiter(b, nil)
	b.ReportAllocs()
	b.ResetTimer()
	b.RunParallel(func(p *testing.PB) {
		for i := uint32(0); p.Next(); i += 7919 {
			if err := l.Call(all[i%callers]); err != nil {
				b.Fatal(err)
			}
		}
	})
}

// TestOrganizersWithOneKeyNameCountApart: both their keys, and their buyers with the same id.
func TestOrganizersWithOneKeyNameCountApart(t *testing.T) {
	for _, role := range []access.Role{access.Buyer, access.Shop} {
		synctest.Test(t, func(t *testing.T) {
			l := newLimiter(t, map[Limit]int{HolderCalls: 1, KeyCalls: 1})
			a, b := buyerCaller("42", "192.0.2.1"), buyerCaller("42", "192.0.2.2")
			a.Identity.Role = role
			a.Identity.Organizer = "arena"
			b.Identity.Role = role
			b.Identity.Organizer = "club"
			for l.Call(a) == nil {
			}
			if err := l.Call(b); err != nil {
				t.Errorf("%s: %v", role, err)
			}
		})
	}
}
