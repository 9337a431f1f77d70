//go:build slow

package pace

import (
	"slices"
	"testing"
)

// The goal: under a crowd of 20 times its capacity, 95 % of a shop's responses are fast, and it is at least 60 % busy.

func (h history) meetsGoal() bool {
	fast, busy := h.shares()
	return fast >= 0.95 && busy >= 0.6
}

// keepsGoal reports whether the goal holds from the history's beginning up to each later full minute.
func (h history) keepsGoal() bool {
	for end := 60; end <= len(h); end += 60 {
		if !h[:end].meetsGoal() {
			return false
		}
	}
	return true
}

// variants returns both kinds of shop with each interval of reports, under crowds and limits of several kinds.
func variants(v visit, intervals ...int) (all []plant) {
	for _, every := range intervals {
		for _, p := range []plant{
			{reporters: 1, limit: 10_000_000, atOnce: true},
			{reporters: 3, limit: 6000},
			{reporters: 1, limit: 100_000, quiet: 3605},
			{reporters: 2, limit: 10_000_000, atOnce: true, maxActive: 10_000, idleSeconds: 120},
		} {
			p.visit = v
			p.reportEvery = every
			p.seed = uint64(len(all) / 2)
			all = append(all, p)
			p.backlog = true
			all = append(all, p)
		}
	}
	return all
}

// outcome says from which minute a set of plants keeps the goal. Some may miss it, as long as all together meet it.
type outcome struct{ minute, misses int }

// TestGoal has the outcomes of 16 plants with reports every 1 or 2 s, and every 5 or 10 s. Visitors cannot be sent out, so the first overload
// outlasts two minutes if they all stay long, or if rare reports have let too many in.
func TestGoal(t *testing.T) {
	for _, c := range []struct {
		name string
		visit
		frequent, rare outcome
	}{
		{"1 request", visit{requests: 1}, outcome{2, 0}, outcome{2, 0}},
		{"10 requests in 2 s", visit{requests: 10, think: 0.2}, outcome{2, 2}, outcome{2, 2}},
		{"5 requests in 5 s", visit{requests: 5, think: 1}, outcome{2, 2}, outcome{2, 3}},
		{"10 requests in 30 s", visit{requests: 10, think: 3}, outcome{2, 1}, outcome{2, 2}},
		{"30 requests in 30 s", visit{requests: 30, think: 1}, outcome{2, 1}, outcome{4, 4}},
		{"12 requests in 1 min on average", visit{requests: 12, think: 5, varies: true}, outcome{2, 1}, outcome{2, 1}},
		{"12 requests in 1 min", visit{requests: 12, think: 5}, outcome{2, 1}, outcome{3, 2}},
		{"18 requests in 3 min on average", visit{requests: 18, think: 10, varies: true}, outcome{2, 3}, outcome{2, 3}},
		{"18 requests in 3 min", visit{requests: 18, think: 10}, outcome{5, 5}, outcome{6, 9}},
	} {
		t.Run(c.name, func(t *testing.T) {
			wantSettled(t, "frequent reports", variants(c.visit, 1, 2), c.frequent)
			wantSettled(t, "rare reports", variants(c.visit, 5, 10), c.rare)
		})
	}
}

func wantSettled(t *testing.T, what string, plants []plant, want outcome) {
	t.Helper()
	var together history
	misses := 0
	for _, p := range plants {
		quiet, rush := p.run(p.changeAt + 15*60)
		if slices.ContainsFunc(quiet, func(s second) bool { return s.waiting > 0 }) {
			t.Errorf("visitors of a quiet shop had to wait: %+v", p)
		}
		judged := rush[p.changeAt+60*want.minute:]
		together = append(together, judged...)
		if !judged.keepsGoal() {
			misses++
		}
	}
	fast, busy := together.shares()
	t.Logf("%s, from minute %d: %d of %d keep the goal; %.1f %% fast, %.0f %% busy", what, want.minute, len(plants)-misses, len(plants), 100*fast, 100*busy)
	if misses > want.misses || !together.meetsGoal() {
		t.Errorf("%s: want the goal on average, and at most %d misses", what, want.misses)
	}
}

// TestDisturbances counts the minutes from the disturbance, for 24 shops.
func TestDisturbances(t *testing.T) {
	const at = 300
	shops := slices.Concat(variants(visit{requests: 1}, 2), variants(visit{requests: 5, think: 1}, 2), variants(visit{requests: 12, think: 5, varies: true}, 2))
	for _, c := range []struct {
		name       string
		scale      float64
		failoverAt int
		want       outcome
	}{
		{"the capacity halves", 0.5, 0, outcome{2, 4}},
		{"the capacity doubles", 2, 0, outcome{5, 4}},
		{"the leader changes", 1, at, outcome{2, 1}},
	} {
		for i := range shops {
			shops[i].scale = c.scale
			shops[i].changeAt = at
			shops[i].failoverAt = c.failoverAt
		}
		wantSettled(t, c.name, shops, c.want)
	}
}
