package server

import (
	"fmt"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/system"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport"
)

// memoryFacts are in bytes.
type memoryFacts struct {
	Live  uint64 // the heap after the last garbage collection
	Total uint64 // the machine's memory, or GOMEMLIMIT if that is less; 0: unknown
}

func readMemory() (m memoryFacts) {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	m.Live = live[0].Value.Uint64()
	m.Total, _ = system.Memory() // 0 after an error, which checkMemory reports
	if os.Getenv("GOMEMLIMIT") != "" {
		m.Total = min(m.Total, uint64(debug.SetMemoryLimit(-1)))
	}
	return m
}

// checkMemory allows live data a third of the memory. Installing a Raft snapshot needs the live data twice, and the garbage
// collector needs room too.
func checkMemory(f *nodeFacts) transport.Finding {
	const id = "memory"
	if f.Memory.Total == 0 {
		return cannotTell(id, "The size of the machine's memory could not be read.", "")
	}
	if f.Memory.Live <= f.Memory.Total/3 {
		return checkPassed(id, "Live data takes less than a third of the memory.")
	}
	return shouldDo(id, fmt.Sprintf("Live data takes %.1f of %.1f GiB, more than a third. A snapshot from another node may not fit beside it.",
		float64(f.Memory.Live)/(1<<30), float64(f.Memory.Total)/(1<<30)), "Add memory, or shorten --archive-after: see docs/operations/capacity.md.")
}

// checkNeverEnding finds past events whose sale has no end, and that are therefore never archived.
func checkNeverEnding(f *nodeFacts) transport.Finding {
	const id = "past_events"
	if err := f.Unknown["capacity"]; err != nil {
		return cannotTell(id, fmt.Sprintf("The events could not be read: %v", err), "")
	}
	events := f.Capacity.NeverEnding
	if len(events) == 0 {
		return noFinding
	}
	return shouldDo(id, fmt.Sprintf("These events took place more than 30 days ago, but stay in memory because their sale has not ended: %s.", namedEvents(events)),
		"usher event change "+events[0]+" --offsale-at "+f.Now.UTC().Format(time.RFC3339))
}

const nearlyFull = engine.MaxGroupEvents * 8 / 10

func checkGroups(f *nodeFacts) transport.Finding {
	const id = "full_groups"
	events := f.Capacity.GroupEvents
	if len(events) == 0 || slices.Max(events) < nearlyFull {
		return noFinding
	}
	fullest := slices.Index(events, slices.Max(events))
	group := fullest + 1 // the list begins with group 1, because group 0 holds no events
	return shouldDo(id, fmt.Sprintf("Group %d has had %d of the %d events that a group can have.", group, events[fullest], engine.MaxGroupEvents),
		"Put new organizers on another cluster: see docs/operations/capacity.md#several-clusters.")
}
