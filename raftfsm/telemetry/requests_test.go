package telemetry

import (
	"log/slog"
	"strings"
	"testing"
)

func TestLinesAboutRequestsDisplaceNoFault(t *testing.T) {
	var out strings.Builder
	log := Throttle(slog.New(slog.NewTextHandler(&out, nil)))
	for i := range 2 * maxFaults {
		log.Warn("the disk is full")
		log.Warn("slow", "request_id", i)
		log.Warn("dropped", "left_out", 7)
	}
	for message, want := range map[string]int{"the disk is full": 1, "slow": 2 * maxFaults, "dropped": 2 * maxFaults} {
		if got := strings.Count(out.String(), message); got != want {
			t.Errorf("%q was logged %d times, want %d", message, got, want)
		}
	}
}
