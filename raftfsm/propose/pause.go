package propose

import (
	"time"

	"github.com/usherhq/usher/raftfsm/outcome"
)

// Pause is a period in which a Proposer proposes nothing, so that a backup can freeze the state. Requests wait in its queue.
type Pause struct {
	p           *Proposer
	quiet       chan struct{} // closed by run when nothing is in flight
	ended       chan struct{} // closed when the pause ends, which may be before quiet is closed
	quietClosed bool          // quiet is closed; only run uses this field
	lease       *time.Timer   // ends the pause if its caller does not; unrelated to the leader lease
}

// Pause begins a pause. The pause ends by itself after the lease, because its caller may have failed. The error is
// outcome.ErrPaused if there already is a pause.
func (p *Proposer) Pause(lease time.Duration) (*Pause, error) {
	m := &Pause{p: p, quiet: make(chan struct{}), ended: make(chan struct{})}
	if !p.paused.CompareAndSwap(nil, m) {
		return nil, outcome.ErrPaused
	}
	m.lease = time.AfterFunc(lease, m.end)
	p.signal()
	return m, nil
}

// Quiet returns a channel that is closed when raft has completed all entries in flight, if the pause lasts until then.
func (m *Pause) Quiet() <-chan struct{} { return m.quiet }

// Ended returns a channel that is closed when the pause ends.
func (m *Pause) Ended() <-chan struct{} { return m.ended }

// Lasts reports whether the pause has not ended yet.
func (m *Pause) Lasts() bool { return m.p.paused.Load() == m }

// End ends the pause. It may be called several times, and after the lease.
func (m *Pause) End() {
	m.lease.Stop()
	m.end()
}

func (m *Pause) end() {
	if m.p.paused.CompareAndSwap(m, nil) {
		close(m.ended)
		m.p.signal()
	}
}

// signalQuiet closes Pause.quiet if no entry is in flight. No new one follows until the pause ends. Only run calls it.
func (p *Proposer) signalQuiet() {
	if m := p.paused.Load(); m != nil && !m.quietClosed && len(p.inFlight) == 0 {
		m.quietClosed = true
		close(m.quiet)
	}
}
