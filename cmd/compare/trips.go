//go:build linux

package main

import (
	"fmt"
	"time"

	"github.com/usherhq/usher/cmd/compare/internal/load"
	"github.com/usherhq/usher/cmd/compare/internal/report"
)

const (
	replicatedValkey = "Valkey, 2 replicas, WAIT 1"
	// The replicas of Valkey 9.1 leave Nagle's algorithm on, which can delay their acknowledgements and so favour Usher. Redis is
	// measured too, so that the comparison does not rest on Valkey alone.
	replicatedRedis = "Redis, 2 replicas, WAIT 1"
	// steadyRate is in claims per second.
	steadyRate = 2000
)

// tripRows compares real claims, one per round trip, at equal durability: with "WAIT 1", Valkey and Redis respond only once a
// replica has the claim too.
func tripRows() []row {
	three := load.RoundTrips{Seats: seats, Servers: 3, Clients: 64}
	one := load.RoundTrips{Seats: seats, Servers: 1, Clients: 64}
	valkey := three.Redis(replicatedValkey+", 64 clients", "valkey-server")
	redis := three.Redis(replicatedRedis+", 64 clients", "redis-server")
	steadyRedis := offered(steadyRate).Redis(fmt.Sprintf("%s, offered a second: %d", replicatedRedis, steadyRate), "redis-server")

	steady := func(id, work string, v value) row {
		return row{
			id: id, work: fmt.Sprintf("3 nodes: %s real claims a second, %s", report.Number(steadyRate), work), long: true, value: v,
			usher:  usherOffered(steadyRate),
			rivals: []rival{{name: replicatedValkey, load: valkeyOffered(steadyRate)}, {name: replicatedRedis, load: steadyRedis}},
		}
	}
	return []row{
		{
			id: "replicated-spread", work: "3 nodes: real claims of 64 clients at all nodes", long: true,
			usher:  three.Usher("Usher, 3 nodes, 64 clients at all nodes", load.Cluster{Spread: true}),
			rivals: []rival{{name: replicatedValkey, load: valkey}, {name: replicatedRedis, load: redis}},
		}, {
			id: "one-node", work: "1 node: real claims of 64 clients", long: true,
			usher:  one.Usher("Usher, 1 node, 64 clients", load.Cluster{}),
			rivals: []rival{{name: "Redis alone", load: one.Redis("Redis alone, 64 clients", "redis-server")}},
		},

		steady("p50", "median", latency),
		steady("p99", "99th percentile", tailLatency),
	}
}

// latencyPicture raises the offered rate until both systems fall behind.
func latencyPicture() picture {
	offers := func(name string, colour int, loadAt func(rate int) *load.Load) curve {
		loadAtThousands := func(x int) *load.Load { return loadAt(1000 * x) }
		return series(name, colour, loadAtThousands, 1, 2, 4, 8, 16, 32)
	}
	return picture{
		id: "latency", title: "Real claims that arrive at random, timed from when each was due", work: "claims", x: "thousands of claims offered a second",
		long:   true,
		curves: []curve{offers("Usher, 3 nodes", ofUsher, usherOffered), offers(replicatedValkey, ofRedis, valkeyOffered)},
	}
}

// offered sends claims at a rate per second, however fast the servers respond. It uses so many connections that a claim waits for
// one only if the servers have fallen far behind.
func offered(rate int) load.RoundTrips {
	return load.RoundTrips{Seats: seats, Servers: 3, Clients: 256, Rate: rate}
}

func usherOffered(rate int) *load.Load {
	return offered(rate).Usher(fmt.Sprintf("Usher, 3 nodes, offered a second: %d", rate), load.Cluster{})
}

func valkeyOffered(rate int) *load.Load {
	return offered(rate).Redis(fmt.Sprintf("%s, offered a second: %d", replicatedValkey, rate), "valkey-server")
}

// tripBenchmarks compares usher binaries as clusters of three nodes.
func tripBenchmarks() (all []benchmark) {
	for _, ms := range []int{0, 1, 10} {
		for _, clients := range []int{1, 8, 64, 512} {
			trips := load.RoundTrips{Seats: seats, Servers: 3, Clients: clients}
			work := fmt.Sprintf("Nodes %d ms apart, clients: %d", ms, clients)
			all = append(all, benchmark{
				id: fmt.Sprintf("%dms-%d", ms, clients), time: 2 * time.Second, extra: true,
				metrics: []metric{
					{name: work + ": CPU", unit: " µs", of: cost(load.CPU)},
					{name: work + ": rate", unit: " /s", of: perSecond},
					{name: work + ": p50", unit: " ms", of: p50},
					{name: work + ": p99", unit: " ms", of: p99},
				},
				load: func(name, binary string) *load.Load {
					return trips.Usher(name, load.Cluster{Binary: binary, Delay: time.Duration(ms) * time.Millisecond})
				},
			})
		}
	}
	return all
}
