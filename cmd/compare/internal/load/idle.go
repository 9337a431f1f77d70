//go:build linux

package load

import (
	"cmp"
	"context"
	"time"

	"github.com/usherhq/usher/cmd/internal/process"
)

// UsherIdle returns a load that measures how many cores a cluster of three nodes uses while nobody calls it. The nodes run the
// given binary, or the default usher if binary is empty. They have eight Raft groups, which is a cluster's default.
func UsherIdle(name, binary string) *Load {
	const settling = 2 * time.Second // for the nodes to spread the leaders
	return &Load{Name: name, Programs: []string{"usher"}, measure: func(ctx context.Context, lab *process.Lab, d time.Duration) (Figures, error) {
		nodes, err := lab.Nodes(ctx, cmp.Or(binary, "usher"), 3, "--groups", "8")
		if err != nil {
			return Figures{}, err
		}
		time.Sleep(settling)
		before := nodes.CPU()
		time.Sleep(d)
		used := nodes.CPU() - before
		return Figures{Costs: map[string]float64{CPU: used.Seconds() / d.Seconds()}}, nil
	}}
}
