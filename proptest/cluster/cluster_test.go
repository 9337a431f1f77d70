//go:build slow

package cluster

import (
	"testing"

	"github.com/usherhq/usher/proptest/process"
)

// cluster is a cluster at which clients buy, see load.
type cluster struct{ *process.Cluster }

func newCluster(t *testing.T, cfg process.Config) *cluster { return &cluster{process.Start(t, cfg)} }

func ids(nodes []*process.Node) (out []string) {
	for _, n := range nodes {
		out = append(out, n.ID)
	}
	return out
}
