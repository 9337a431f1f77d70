//go:build slow

package cluster

import (
	"testing"

	"github.com/usherhq/usher/proptest/process"
)

// cluster is a cluster at which clients buy, see load.
type cluster struct{ *process.Cluster }

// newCluster founds a cluster of three.
func newCluster(t *testing.T, w *process.Wires) *cluster { return &cluster{process.Found(t, w)} }

func ids(nodes []*process.Node) (out []string) {
	for _, n := range nodes {
		out = append(out, n.ID)
	}
	return out
}
