package propose

import (
	"errors"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// Progress has counts of a Proposer's work, for a watchdog.
type Progress struct {
	Callers  int64  // callers that wait for a result
	InFlight int64  // entries that raft has not completed yet
	Done     uint64 // entries that were committed and applied
	Refused  uint64 // entries that raft refused although it leads, or did not accept in time
}

// Progress returns the present counts. It may be called from any goroutine. The counts are not read at one moment.
func (p *Proposer) Progress() Progress {
	return Progress{p.outstanding.Load(), p.progress.outstanding.Load(), p.progress.done.Load(), p.progress.refused.Load()}
}

// progress counts entries for Progress.
type progress struct {
	outstanding atomic.Int64
	done        atomic.Uint64
	refused     atomic.Uint64
}

// answered counts an entry that raft has completed with err.
func (p *progress) answered(err error) {
	p.outstanding.Add(-1)
	switch {
	case err == nil:
		p.done.Add(1)
	case errors.Is(err, raft.ErrLeadershipTransferInProgress), errors.Is(err, raft.ErrEnqueueTimeout):
		p.refused.Add(1)
	}
}
