//go:build linux

package main

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/usherhq/usher/cmd/compare/internal/load"
)

// A caller is a client that has one claim in flight at a time.

// usherClaims calls the engine as a library.
func usherClaims(name string, args ...string) *load.Load {
	return load.UsherBench{Args: append([]string{"claims"}, args...), Timed: true, Rate: "attempts_per_second"}.Load(name)
}

func usherCallers(callers, replicas int) *load.Load {
	return usherClaims(fmt.Sprintf("Usher, callers: %d, replicas: %d", callers, replicas), "--clients", strconv.Itoa(callers), "--nodes", strconv.Itoa(replicas))
}

// usherEvents sells several events at once. For one event, it shares the measurement of usherCallers, whose work is the same.
func usherEvents(events int) *load.Load {
	if events == 1 {
		return usherCallers(4096, 3)
	}
	return usherClaims(fmt.Sprintf("Usher, callers: 4096, events: %d", events), "--clients", "4096", "--on-sale", strconv.Itoa(events))
}

func usherMany(events int) *load.Load {
	return usherClaims(fmt.Sprintf("Usher, claims in a call: 256, events: %d", events), "--batch", "256", "--on-sale", strconv.Itoa(events))
}

func usherHot(seats int) *load.Load {
	return usherClaims(fmt.Sprintf("Usher, hot seats: %d", seats), "--hot", strconv.Itoa(seats))
}

func usherLeases(name string, attempts int, args ...string) *load.Load {
	return load.UsherBench{Args: append([]string{"lease", "--attempts", strconv.Itoa(attempts)}, args...), Rate: "attempts_per_second"}.Load(name)
}

func usherAPI(way, name string) *load.Load {
	return load.UsherBench{Args: []string{"api", "--over", way}, Timed: true, Section: strings.ReplaceAll(way, "-", "_"), Rate: "claims_per_second"}.Load(name)
}

func redisCallers(callers int) *load.Load {
	r := load.RedisLease{Callers: callers, Pipeline: 128, Seats: load.ManySeats, TTL: longTTL}
	return r.Load(fmt.Sprintf("Redis, callers: %d", callers))
}

func redisPipelined(by int) *load.Load {
	r := load.RedisLease{Callers: 64 * by, Pipeline: by, Seats: load.ManySeats, TTL: longTTL}
	return r.Load(fmt.Sprintf("Redis, 64 connections, pipelined by %d", by))
}

func redisHot(seats int) *load.Load {
	r := load.RedisLease{Callers: 4096, Pipeline: 128, Seats: seats, TTL: hotTTL}
	return r.Load(fmt.Sprintf("Redis, hot seats: %d", seats))
}

func postgresCallers(callers int) *load.Load {
	return load.PostgresClaims(fmt.Sprintf("PostgreSQL, callers: %d", callers), callers)
}

func etcdCallers(callers int) *load.Load { return etcdNodes(3, callers) }

func etcdNodes(nodes, callers int) *load.Load {
	return load.EtcdClaims(fmt.Sprintf("etcd, callers: %d, nodes: %d", callers, nodes), nodes, callers)
}
