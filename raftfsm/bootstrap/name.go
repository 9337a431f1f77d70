package bootstrap

import (
	"crypto/sha256"
	"fmt"

	"github.com/usherhq/usher/raftfsm/directory"
)

// clusterID returns the id of a newly bootstrapped cluster. It is a hash of everything that determines the first log
// entries, so nodes whose logs would differ get different clusters.
func clusterID(j *Joined) (id directory.ID128) {
	h := sha256.New()
	fmt.Fprintf(h, "%d groups, %d voters\n", j.Groups, j.Voters)
	for i := range j.Founders {
		m := &j.Founders[i]
		fmt.Fprintf(h, "%q %s %q\n", m.NodeID, m.Incarnation, m.Zone)
	}
	copy(id[:], h.Sum(nil))
	return id
}
