//go:build linux

package main

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/usherhq/usher/cmd/compare/internal/load"
)

// This file makes the loads that the plan lists. A load is one measurement of one system. Its name identifies it, so two loads
// with the same name are measured only once. A caller is a client that has one claim in flight at a time.

// usherClaims returns a load that runs "usher bench claims" with the given flags, which calls the engine as a library.
func usherClaims(name string, args ...string) *load.Load {
	return load.UsherBench{Args: append([]string{"claims"}, args...), Timed: true, Rate: "attempts_per_second"}.Load(name)
}

// usherCallers returns a load with the given numbers of callers and of replicas.
func usherCallers(callers, replicas int) *load.Load {
	return usherClaims(fmt.Sprintf("Usher, callers: %d, replicas: %d", callers, replicas), "--clients", strconv.Itoa(callers), "--nodes", strconv.Itoa(replicas))
}

// usherEvents returns a load in which 4,096 callers claim seats of several events that are on sale at once. For one event it returns
// the load of usherCallers, which does the same work, so that the two share a measurement.
func usherEvents(events int) *load.Load {
	if events == 1 {
		return usherCallers(4096, 3)
	}
	return usherClaims(fmt.Sprintf("Usher, callers: 4096, events: %d", events), "--clients", "4096", "--on-sale", strconv.Itoa(events))
}

// usherMany returns a load whose callers send 256 claims in each call.
func usherMany(events int) *load.Load {
	return usherClaims(fmt.Sprintf("Usher, claims in a call: 256, events: %d", events), "--batch", "256", "--on-sale", strconv.Itoa(events))
}

// usherHot returns a load in which all callers compete for the given number of seats.
func usherHot(seats int) *load.Load {
	return usherClaims(fmt.Sprintf("Usher, hot seats: %d", seats), "--hot", strconv.Itoa(seats))
}

// usherLeases returns a load that makes a fixed number of attempts at leases, which are short-lived locks on seats.
func usherLeases(name string, attempts int, args ...string) *load.Load {
	return load.UsherBench{Args: append([]string{"lease", "--attempts", strconv.Itoa(attempts)}, args...), Rate: "attempts_per_second"}.Load(name)
}

// usherAPI returns a load that claims through the API. way is the value of the benchmark's flag --over, such as "http".
func usherAPI(way, name string) *load.Load {
	return load.UsherBench{Args: []string{"api", "--over", way}, Timed: true, Section: strings.ReplaceAll(way, "-", "_"), Rate: "claims_per_second"}.Load(name)
}

// redisCallers returns a load whose callers share connections, each of which pipelines up to 128 requests.
func redisCallers(callers int) *load.Load {
	r := load.RedisLease{Callers: callers, Pipeline: 128, Seats: load.ManySeats, TTL: longTTL}
	return r.Load(fmt.Sprintf("Redis, callers: %d", callers))
}

// redisPipelined returns a load with 64 connections, each of which sends the given number of requests at once.
func redisPipelined(by int) *load.Load {
	r := load.RedisLease{Callers: 64 * by, Pipeline: by, Seats: load.ManySeats, TTL: longTTL}
	return r.Load(fmt.Sprintf("Redis, 64 connections, pipelined by %d", by))
}

// redisHot returns a load in which 4,096 callers compete for the given number of seats. A seat is free again after hotTTL, a fraction
// of a second, so that claims keep winning. The other Redis loads use longTTL, which outlasts the run.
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
