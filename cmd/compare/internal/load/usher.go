//go:build linux

package load

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/usherhq/usher/cmd/internal/process"
)

// UsherBench is a benchmark that is built into the usher binary, and audits its own run.
type UsherBench struct {
	Args []string
	// Timed makes the benchmark run for the load's duration. Otherwise Args must give a number of attempts.
	Timed bool
	// Section names the object in the JSON report that holds the results. If it is empty, they are at the top level.
	Section string
	// Rate names the field with the rate, such as attempts_per_second.
	Rate string
	// Binary is an absolute path, or empty for the default usher.
	Binary string
}

// CPU is the key in Figures.Costs for the CPU time of one claim or sale, in microseconds, summed over all servers. For a
// built-in benchmark, it includes the clients.
const CPU = "cpu"

func (u UsherBench) Load(name string) *Load {
	return &Load{Name: name, Programs: []string{"usher"}, measure: u.measure}
}

func (u UsherBench) measure(ctx context.Context, lab *process.Lab, d time.Duration) (Figures, error) {
	args := append([]string{"bench"}, u.Args...)
	if u.Timed {
		args = append(args, "--duration", d.String())
	}
	out, err := lab.Output(ctx, cmp.Or(u.Binary, "usher"), append(args, "--json")...)
	if err != nil {
		return Figures{}, err
	}
	return u.parse(out)
}

func (u UsherBench) parse(out []byte) (Figures, error) {
	var report map[string]any
	if err := json.Unmarshal(out, &report); err != nil {
		return Figures{}, fmt.Errorf("usher bench: %w", err)
	}
	if u.Section != "" {
		report, _ = report[u.Section].(map[string]any)
	}
	number := func(name string) float64 { n, _ := report[name].(float64); return n }
	f := Figures{
		PerSecond: number(u.Rate), P50: number("p50_ms"), P99: number("p99_ms"), Bytes: number("bytes_per_ticket"),
		Limit: number("limit_p50_ms"), RateLimit: number("limit_per_second"),
	}
	if cpu := cmp.Or(number("cpu_us_per_win"), number("cpu_us_per_claim")); cpu > 0 {
		f.Costs = map[string]float64{CPU: cpu}
	}
	if f.PerSecond <= 0 {
		return Figures{}, fmt.Errorf("usher bench reports no %s: %s", u.Rate, out)
	}
	return f, nil
}

type MapPort string

const (
	MainPort    MapPort = "a node's main port"
	APIPort     MapPort = "a node's API-only port"
	GatewayPort MapPort = "a gateway"
)

// unreachedLimit makes the rate limiter count each request but refuse none, although all come from one address.
const unreachedLimit = "--limit=address-calls=10000000"

// UsherMap measures anonymous reads of a packed seat map from a cluster that has API keys.
func UsherMap(name string, seats int, from MapPort) *Load {
	return &Load{
		Name: name, Programs: []string{"usher", "wrk"},
		measure: func(ctx context.Context, lab *process.Lab, d time.Duration) (Figures, error) {
			return usherMap(ctx, lab, seats, from, d)
		},
	}
}

func usherMap(ctx context.Context, lab *process.Lab, seats int, from MapPort, d time.Duration) (Figures, error) {
	addrs, err := lab.Addresses(1)
	if err != nil {
		return Figures{}, err
	}
	apiAddr := addrs[0]
	node, event, err := startNode(ctx, lab, seats, "--api-listen", apiAddr, unreachedLimit)
	if err != nil {
		return Figures{}, err
	}

	addr := apiAddr
	switch from {
	case MainPort:
		addr = node.Addr
	case GatewayPort:
		gateway, err := startGateway(ctx, lab, node, unreachedLimit)
		if err != nil {
			return Figures{}, err
		}
		addr = gateway[0].Addr
	}

	return get(ctx, lab, fmt.Sprintf("http://%s/v1/events/%s/seats?format=packed", addr, event), packedBytes(seats), d)
}
