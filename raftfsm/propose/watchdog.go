package propose

import "time"

// Watchdog detects a leader that commits nothing: its raft hangs while its heartbeats continue (hashicorp/raft #503), or it
// refuses all writes after an interrupted leadership transfer (#696).
//
// The watchdog reads no clock, but adds one Step for each call of Advise that finds requests waiting. So neither an idle leader
// nor a sleeping machine looks like a hang.
type Watchdog struct {
	Limit time.Duration // how long a leader may commit nothing
	Step  time.Duration // the time between two calls of Advise

	Stuck time.Duration // how long nothing has been committed although there were requests

	done            uint64
	refused         uint64
	transferAdvised bool
	transferFailed  bool
}

// Advise returns what to do now, given whether this replica leads and its proposer's counts. It must be called once every Step.
func (w *Watchdog) Advise(leads bool, now Progress) Advice {
	hasRequests := now.InFlight > 0 || now.Refused != w.refused
	committed := now.Done != w.done
	w.done = now.Done
	w.refused = now.Refused

	// An idle leader proves nothing either way, so Stuck keeps its value.
	if !leads || committed {
		w.Stuck = 0
		w.transferAdvised = false
		w.transferFailed = false
		return DoNothing
	}
	if !hasRequests {
		return DoNothing
	}

	w.Stuck += w.Step
	transferDeadline := w.Limit + w.Limit/2
	switch {
	case w.Stuck < w.Limit:
		return DoNothing
	case !w.transferAdvised:
		w.transferAdvised = true
		return GiveLeadAway
	case w.transferFailed, w.Stuck >= transferDeadline:
		return EndNode
	}
	return DoNothing
}

// Advice is what the caller of a Watchdog should do.
type Advice uint8

const (
	DoNothing    Advice = iota
	GiveLeadAway        // transfer leadership to another node
	EndNode             // stop this node: still nothing is committed after TransferFailed, or half of Limit after GiveLeadAway
)

// TransferFailed reports that GiveLeadAway has failed, although the group has other voters. They can elect a leader as soon
// as this node stops, so the watchdog waits no longer.
func (w *Watchdog) TransferFailed() { w.transferFailed = true }
