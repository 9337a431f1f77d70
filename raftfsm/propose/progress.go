package propose

import (
	"errors"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// Progress counts a Proposer's work. A Watchdog compares successive values to detect a leader that is stuck.
type Progress struct {
	Callers  int64  // callers that wait for a result
	InFlight int64  // entries that raft has not completed yet
	Done     uint64 // entries that were committed and applied
	Refused  uint64 // entries that raft refused although it leads, or did not accept in time
}

// Progress returns the present counts. It may be called from any goroutine. The counts are not read at one moment.
func (p *Proposer) Progress() Progress {
	return Progress{
		Callers:  p.outstanding.Load(),
		InFlight: p.progress.outstanding.Load(),
		Done:     p.progress.done.Load(),
		Refused:  p.progress.refused.Load(),
	}
}

type progress struct {
	outstanding atomic.Int64
	done        atomic.Uint64
	refused     atomic.Uint64
}

func (p *progress) answered(err error) {
	p.outstanding.Add(-1)
	switch {
	case err == nil:
		p.done.Add(1)
	case errors.Is(err, raft.ErrLeadershipTransferInProgress), errors.Is(err, raft.ErrEnqueueTimeout):
		p.refused.Add(1)
	}
}
