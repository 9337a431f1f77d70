package engine_test

import (
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/shard/opcode"
)

// In a cluster, the members raise the directory's version when they register. A single node has none, and would keep the old rules,
// such as recording no creators of keys.
func TestSingleNodeRaisesItsDirectoryToTheNewestVersion(t *testing.T) {
	t.Parallel()
	const releaseOfVersion19 = "949c30a0d"
	e := start(t, engine.Config{Dir: unpackRelease(t, releaseOfVersion19)})
	if got := must(e.Admin().ClusterStatus(t.Context()))(t).Version; got != opcode.Newest {
		t.Errorf("the cluster version is %d, want %d", got, opcode.Newest)
	}
}
