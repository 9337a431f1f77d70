//go:build linux

package main

import "github.com/usherhq/usher/cmd/compare/internal/load"

// fanOutRow counts deliveries per second of the server's CPU time, because clients and server share the machine.
func fanOutRow() row {
	const watchers = 10_000
	const withDefaults, tunedForMemory = false, true
	const seats = 2_000 // few, because a stadium's 18 MB chart would count as websocket memory
	return row{
		id: "fanout", work: "deliveries to 10,000 websockets, per CPU second", long: true, memoryOf: "websocket",
		usher: load.GatewayFanOut("Usher, gateway, deliveries per CPU second", watchers, seats),
		rivals: []rival{
			{name: "centrifuge", load: load.CentrifugeFanOut("centrifuge, deliveries per CPU second", watchers, withDefaults)},
			{name: "centrifuge, tuned for memory", load: load.CentrifugeFanOut("centrifuge, tuned for memory, deliveries per CPU second", watchers, tunedForMemory)},
		},
	}
}
