package claims

import (
	"errors"
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/chance"
	"github.com/usherhq/usher/proptest/plant"
)

func TestClaimsAgainstModel(t *testing.T) {
	t.Parallel()
	s, first := oneNode(t), chance.FromEnv(t, "USHER_PROPTEST_SEED", 0)
	sales := chance.FromEnv(t, "USHER_PROPTEST_SALES", enoughSales)
	for seed := range sales {
		s.newSale(t, uint64(first+seed)).play(100)
	}
	if sales < enoughSales {
		return
	}
	for _, via := range entryPoints {
		for _, what := range cases {
			if s.seen[via.name+": "+what] == 0 {
				t.Errorf("never happened through %s: %s", via.name, what)
			}
		}
	}
	t.Log(s.seen)
}

// enoughSales is how many sales it takes for each case to occur at each entry point several times.
const enoughSales = 60

// cases must all occur at each entry point. Most are codes of errors.
var cases = []string{
	"named seats", "best available", "standing places", "fee", "ticket type", "voucher", "admission", "a lost claim begins its session",
	"retry", "retry after the session", "retry after a change of settings", "retry that the settings no longer allow", "retry of seats that others have",
	"seats_unavailable", "limit_exceeded", "claim_size", "orphan_seats", "voucher_used_up", "unknown_voucher", "tickets_missing",
	"unknown_event", "unknown_seat", "unknown_area", "bad_request", "idempotency_mismatch",
	"admission_required", "admission_invalid", "admission_foreign", "admission_replayed",
}

// count notes the cases that a claim is an example of, before the model applies it.
func (x *sale) count(o outcome, v *verdict) {
	note := func(what string, applies bool) { x.seen[o.via+": "+what] += oneIf(applies) }
	e := o.event
	switch h := v.replay; {
	case h != nil:
		status := e.status()
		gone := h.status == engine.HoldReleased || h.status == engine.HoldExpired
		note("retry", true)
		note("retry after the session", e.room != "" && o.shown.ended())
		note("retry after a change of settings", e.quote(o.claim, h.seats).Amount != h.first.Amount)
		note("retry that the settings no longer allow", e.refuseBySettings(o.claim) != nil)
		note("retry of seats that others have", gone && slices.ContainsFunc(h.seats, func(n int) bool { return status[n] != "available" }))
	case v.grants():
		note("named seats", o.SeatIDs != nil)
		note("best available", o.Best != nil)
		note("standing places", o.Areas != nil)
		note("fee", e.fee > 0)
		note("ticket type", o.Tickets != nil)
		note("voucher", o.Voucher != "")
		note("admission", e.room != "")
	default:
		note(o.got.Code, true)
		note("a lost claim begins its session", v.begins && o.shown.state == unused && o.got.Code == "seats_unavailable")
	}
}

func TestClaimBugsAreNoticed(t *testing.T) {
	t.Parallel()
	plant.MustFailTests(t, "^Test(ClaimsAgainstModel|LostClaimsStayOutOfTheLog)$")
}

func TestBugsCanBePlanted(t *testing.T) {
	t.Parallel()
	plant.MustCompile(t)
}

// TestClaimsOnThreeNodes sends each call to any node of a cluster, so that most are forwarded. In the middle of each sale, the
// leader of a group shuts down while claims are in flight, and starts again. Package cluster kills leaders with SIGKILL.
func TestClaimsOnThreeNodes(t *testing.T) {
	chance.SkipSlow(t)
	t.Parallel()
	s, first := threeNodes(t), chance.FromEnv(t, "USHER_PROPTEST_SEED", 0)
	for seed := range chance.FromEnv(t, "USHER_PROPTEST_SALES", 3) {
		x := s.newSale(t, uint64(first+seed))
		if x.play(50) {
			x.restartLeader(1 + seed%groups)
			x.play(50)
		}
	}
	for _, via := range entryPoints {
		if s.seen[via.name+": admission"] == 0 {
			t.Errorf("no claim with an admission was granted through %s", via.name)
		}
	}
	t.Log(s.seen)
}

// restartLeader restarts the leader of a group during claims that have keys.
func (x *sale) restartLeader(group int) {
	var claims []*claim
	for range 12 {
		c := x.newClaim(x.anyEvent())
		x.giveKey(c)
		claims = append(claims, c)
	}
	i := must(x, func(*node) (int, error) {
		i := slices.IndexFunc(x.nodes, func(n *node) bool { return n.Status()[group].State == "Leader" })
		if i < 0 {
			return 0, errors.New("the group has no leader")
		}
		return i, nil
	})
	x.note("node %d restarts", i)
	x.claimSome(claims, func() {
		if err := x.nodes[i].Close(); err != nil {
			x.t.Error(err)
		}
		if err := x.open(x.t, i); err != nil {
			x.t.Fatal(err)
		}
	})
}
