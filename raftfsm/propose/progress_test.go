package propose

import (
	"testing"

	"github.com/hashicorp/raft"
)

// TestProgress checks that only entries that raft refused although it leads count as refused, because the watchdog ends
// a leader for them.
func TestProgress(t *testing.T) {
	var p Proposer
	for _, err := range []error{nil, raft.ErrLeadershipTransferInProgress, raft.ErrEnqueueTimeout, raft.ErrNotLeader, raft.ErrLeadershipLost} {
		p.progress.outstanding.Add(1)
		p.progress.answered(err)
	}
	p.progress.outstanding.Add(1)
	if got, want := p.Progress(), (Progress{InFlight: 1, Done: 1, Refused: 2}); got != want {
		t.Errorf("counted %+v, want %+v", got, want)
	}
}
