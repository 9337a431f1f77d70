//go:build linux

package load

import (
	"cmp"
	"context"
	"time"

	"github.com/usherhq/usher/cmd/internal/process"
)

// UsherIdle measures the cores that three idle nodes use, with the default of eight groups. An empty binary means the default usher.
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
