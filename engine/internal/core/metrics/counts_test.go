package metrics

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/internal/guard"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// TestCounts counts each kind of result once, and then frees the Registerer for another engine.
func TestCounts(t *testing.T) {
	reg := prometheus.NewRegistry()
	for range 2 {
		r := NewRegistry(reg, guard.New(slog.New(slog.DiscardHandler), func() {}))
		c, err := NewCounts(r, []string{"direct", "lease"})
		if err != nil {
			t.Fatal(err)
		}
		for _, err := range []error{nil, inventory.ErrSeatsUnavailable, inventory.ErrUnknownSeat, fmt.Errorf("busy: %w", outcome.ErrOverload)} {
			c.Claim(1, err)
		}
		c.Joins(3, 2, nil)
		c.Joins(4, 0, waitroom.ErrRoomFull)
		c.Admission(waitroom.ErrLapsed)
		c.Admission(errors.New("no response"))
		all, err := reg.Gather()
		if err != nil {
			t.Fatal(err)
		}
		got := map[string]float64{}
		for _, family := range all {
			for _, m := range family.GetMetric() {
				name := family.GetName()
				for _, l := range m.GetLabel() {
					name += " " + l.GetValue()
				}
				if v := m.GetCounter().GetValue(); v > 0 {
					got[name] = v
				}
			}
		}
		want := map[string]float64{
			"usher_claims_total lease granted": 1, "usher_claims_total lease unavailable": 1, "usher_claims_total lease refused": 1,
			"usher_claims_total lease failed": 1, "usher_queue_joins_total new": 2, "usher_queue_joins_total known": 1,
			"usher_queue_joins_total refused": 4, "usher_admissions_shown_total expired": 1, "usher_admissions_shown_total failed": 1,
		}
		if !maps.Equal(got, want) {
			t.Errorf("%v, want %v", got, want)
		}
		r.Forget()
	}
}
