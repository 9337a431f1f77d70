package propose

import (
	"time"

	"github.com/usherhq/usher/raftfsm/outcome"
)

// Pause is a period in which a Proposer proposes nothing, so that a backup can freeze the state once it is Quiet. Requests wait
// in the queue meanwhile.
type Pause struct {
	p           *Proposer
	quiet       chan struct{}
	ended       chan struct{} // may be closed before quiet
	quietClosed bool          // only run uses this field
	timeout     *time.Timer
}

// Pause begins a pause. The pause ends by itself after timeout, because its caller may have failed. The error is
// outcome.ErrPaused if there already is a pause.
func (p *Proposer) Pause(timeout time.Duration) (*Pause, error) {
	pause := &Pause{p: p, quiet: make(chan struct{}), ended: make(chan struct{})}
	if !p.paused.CompareAndSwap(nil, pause) {
		return nil, outcome.ErrPaused
	}
	pause.timeout = time.AfterFunc(timeout, pause.end)
	p.signal() // if nothing is in flight, run closes quiet at once
	return pause, nil
}

// Quiet returns a channel that is closed when raft has completed all entries in flight, if the pause lasts until then.
func (m *Pause) Quiet() <-chan struct{} { return m.quiet }

// Ended returns a channel that is closed when the pause ends.
func (m *Pause) Ended() <-chan struct{} { return m.ended }

// Lasts reports whether the pause has not ended yet.
func (m *Pause) Lasts() bool { return m.p.paused.Load() == m }

// End ends the pause. It may be called several times, and after the timeout.
func (m *Pause) End() {
	m.timeout.Stop()
	m.end()
}

func (m *Pause) end() {
	if m.p.paused.CompareAndSwap(m, nil) {
		close(m.ended)
		m.p.signal()
	}
}

func (p *Proposer) signalQuiet() {
	pause := p.paused.Load()
	if pause == nil || pause.quietClosed {
		return
	}
	if len(p.inFlight) == 0 {
		pause.quietClosed = true
		close(pause.quiet)
	}
}
