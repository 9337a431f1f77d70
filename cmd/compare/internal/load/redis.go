//go:build linux

package load

import (
	"bytes"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/internal/process"
)

// lease is the script that shops use for seats. It returns a fencing token, or 0 if the seat is taken.
const lease = `if redis.call("set",KEYS[1],ARGV[1],"NX","PX",ARGV[2]) then return redis.call("incr","token") end return 0`

// RedisLease is a workload in which callers lease random seats, one at a time. Each connection sends up to Pipeline requests at
// once. Every write is on disk before it is acknowledged.
type RedisLease struct {
	Callers  int
	Pipeline int
	Seats    int
	TTL      time.Duration
}

// ManySeats is a number of seats that no run can sell out.
const ManySeats = 1_000_000_000

func (r RedisLease) Load(name string) *Load {
	return &Load{Name: name, Programs: []string{"redis-server", "redis-cli", "redis-benchmark"}, measure: r.measure}
}

func (r RedisLease) measure(ctx context.Context, lab *process.Lab, d time.Duration) (Figures, error) {
	_, port, err := startRedis(ctx, lab, "redis-server")
	if err != nil {
		return Figures{}, err
	}
	out, err := lab.Output(ctx, "redis-cli", "-p", strconv.Itoa(port), "script", "load", lease)
	if err != nil {
		return Figures{}, err
	}
	script := strings.TrimSpace(string(out))
	// redis-benchmark takes a number of requests and not a duration, so a short trial finds how many fill d.
	f, err := r.run(ctx, lab, port, script, max(2000, 8*r.Callers))
	if err == nil && d > 0 {
		f, err = r.run(ctx, lab, port, script, int(f.PerSecond*d.Seconds()))
	}
	return f, err
}

// run sends n requests. It fails if no lease was granted, because the benchmark then measured nothing useful.
func (r RedisLease) run(ctx context.Context, lab *process.Lab, port int, script string, n int) (Figures, error) {
	before, err := grants(ctx, lab, port)
	if err != nil {
		return Figures{}, err
	}

	// redis-benchmark replaces __rand_int__ with a random number below -r.
	pipeline := min(r.Pipeline, r.Callers)
	out, err := lab.Output(ctx, "redis-benchmark", "-p", strconv.Itoa(port), "--csv",
		"-n", strconv.Itoa(max(n, r.Callers)), "-c", strconv.Itoa(r.Callers/pipeline), "-P", strconv.Itoa(pipeline), "-r", strconv.Itoa(r.Seats),
		"evalsha", script, "1", "seat:__rand_int__", "holder-12", strconv.FormatInt(r.TTL.Milliseconds(), 10))
	if err != nil {
		return Figures{}, err
	}
	after, err := grants(ctx, lab, port)
	if err != nil {
		return Figures{}, err
	}
	if after == before {
		return Figures{}, errors.New("redis-benchmark leased nothing")
	}
	return parseRedis(out)
}

func grants(ctx context.Context, lab *process.Lab, port int) (int, error) {
	out, err := lab.Output(ctx, "redis-cli", "-p", strconv.Itoa(port), "get", "token")
	if s := strings.TrimSpace(string(out)); err == nil && s != "" {
		return strconv.Atoi(s)
	}
	return 0, err
}

// startRedis starts redis-server or valkey-server, which syncs every write before it responds.
func startRedis(ctx context.Context, lab *process.Lab, program string, flags ...string) (server *process.Process, port int, err error) {
	dir, err := lab.Folder("redis")
	if err != nil {
		return nil, 0, err
	}
	port, err = lab.Port()
	if err != nil {
		return nil, 0, err
	}
	args := []string{"--port", strconv.Itoa(port), "--bind", "127.0.0.1", "--dir", dir, "--save", "", "--appendonly", "yes", "--appendfsync", "always"}
	options := process.Options{Name: fmt.Sprint(program, "-", port), Ready: process.Listening(port)}
	server, err = lab.Start(ctx, options, program, append(args, flags...)...)
	if err != nil {
		return nil, 0, err
	}
	server.Addr = fmt.Sprint("127.0.0.1:", port)
	return server, port, nil
}

// parseRedis reads the output of redis-benchmark --csv.
func parseRedis(out []byte) (Figures, error) {
	lines, err := csv.NewReader(bytes.NewReader(out)).ReadAll()
	if err != nil || len(lines) != 2 {
		return Figures{}, fmt.Errorf("redis-benchmark, version 6.2 or later, prints a table of two lines; this one printed %q", out)
	}
	names, values := lines[0], lines[1]

	var f Figures
	for name, to := range map[string]*float64{"rps": &f.PerSecond, "p50_latency_ms": &f.P50, "p99_latency_ms": &f.P99} {
		if column := slices.Index(names, name); column >= 0 {
			*to, err = strconv.ParseFloat(values[column], 64)
		}
		if err != nil || *to <= 0 {
			return Figures{}, fmt.Errorf("redis-benchmark printed no %s: %q", name, out)
		}
	}
	return f, nil
}
