package server

import (
	"fmt"
	"strings"
	"testing"
)

func TestSingleNodeGrowsInPlace(t *testing.T) {
	f := fit()
	f.Cluster.Nodes = f.Cluster.Nodes[:1]
	if found := fmt.Sprint(checkCluster(f)); !strings.Contains(found, "--raft-listen") {
		t.Error(found)
	}
}
