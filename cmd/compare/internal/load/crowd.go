//go:build linux

package load

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/usherhq/usher/cmd/internal/process"
)

// UsherCrowd runs "usher bench crowd". The servers run binary, or the default usher if it is empty. The crowd always runs in the
// default usher.
//
// The rate is that of joins, and the latency is the age of live seat maps. Costs are named "PHASE, gateway" and "PHASE, nodes".
// They are in microseconds per operation, or in cores for phases that last a fixed time.
func UsherCrowd(name, binary string, flags ...string) *Load {
	return &Load{Name: name, Programs: []string{"usher"}, measure: func(ctx context.Context, lab *process.Lab, d time.Duration) (Figures, error) {
		args := []string{"bench", "crowd", "--scenario", "costs", "--gateways", "1", "--duration", d.String(), "--json"}
		if binary != "" {
			args = append(args, "--node-binary", binary, "--gateway-binary", binary)
		}
		out, err := lab.Output(ctx, "usher", append(args, flags...)...)
		if err != nil {
			return Figures{}, err
		}
		return parseCrowd(out)
	}}
}

func parseCrowd(out []byte) (Figures, error) {
	var report struct {
		MapAge Figures `json:"map_age"`
		Phases []struct {
			Name    string
			Unit    string // what the phase counts, or "seconds" if it lasts a fixed time
			Units   float64
			Seconds float64 `json:"duration_s"`
			Gateway float64 `json:"gateway_cpu_s"`
			Nodes   float64 `json:"node_cpu_s"`
		}
	}
	if err := json.Unmarshal(out, &report); err != nil {
		return Figures{}, fmt.Errorf("usher bench crowd: %w", err)
	}
	f := report.MapAge
	f.Costs = map[string]float64{}
	for _, p := range report.Phases {
		scale := 1e6 / p.Units
		if p.Unit == "seconds" {
			scale = 1 / p.Seconds
		}
		f.Costs[p.Name+", gateway"] = scale * p.Gateway
		f.Costs[p.Name+", nodes"] = scale * p.Nodes
		if p.Name == "lobby" {
			f.PerSecond = p.Units / p.Seconds
		}
	}
	return f, nil
}
