package propose

import "time"

// Watchdog detects a leader that commits nothing: its raft hangs while its heartbeats continue (hashicorp/raft #503),
// or it refuses all writes after an interrupted leadership transfer (#696). Time counts only while there are requests.
// It is measured in calls of Advise, so that the sleep of a machine does not count as a hang.
type Watchdog struct {
	Limit time.Duration // how long a leader may commit nothing
	Step  time.Duration // the time between two calls of Advise
	Stuck time.Duration // how long nothing has been committed although there were requests

	done            uint64 // Progress.Done at the last call
	refused         uint64 // Progress.Refused at the last call
	transferAdvised bool
	transferFailed  bool
}

// Advice is what the caller of a Watchdog should do.
type Advice uint8

const (
	DoNothing    Advice = iota
	GiveLeadAway        // transfer leadership to another node
	EndNode             // stop this node: still nothing is committed after TransferFailed, or half of Limit after GiveLeadAway
)

// Advise returns what to do now. It must be called once every Step.
func (w *Watchdog) Advise(leads bool, p Progress) Advice {
	hasRequests := p.InFlight > 0 || p.Refused != w.refused
	progressed := !leads || p.Done != w.done
	w.done, w.refused = p.Done, p.Refused
	switch {
	case progressed:
		w.Stuck = 0
		w.transferAdvised = false
		w.transferFailed = false
		return DoNothing
	case !hasRequests:
		return DoNothing // no requests: Stuck keeps its value
	}
	w.Stuck += w.Step
	switch {
	case w.Stuck < w.Limit:
		return DoNothing
	case !w.transferAdvised:
		w.transferAdvised = true
		return GiveLeadAway
	case w.transferFailed, w.Stuck >= w.Limit+w.Limit/2:
		return EndNode
	}
	return DoNothing
}

// TransferFailed reports that GiveLeadAway has failed, although the group has other voters. They can elect a leader as soon
// as this node stops, so the watchdog waits no longer.
func (w *Watchdog) TransferFailed() { w.transferFailed = true }
