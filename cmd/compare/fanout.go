//go:build linux

package main

import "github.com/usherhq/usher/cmd/compare/internal/load"

// fanOutRow compares deliveries to websockets. Client and server share the machine, so the rate is by the server's CPU time.
func fanOutRow() row {
	const watchers = 10_000
	const seats = 2_000 // a stadium's chart takes 18 MB, which would count as the memory of websockets
	return row{
		id: "fanout", work: "deliveries to 10,000 websockets, per CPU second", headline: true, memoryOf: "websocket",
		usher: load.GatewayFanOut("Usher, gateway, deliveries per CPU second", watchers, seats),
		rivals: []rival{
			{name: "centrifuge", load: load.CentrifugeFanOut("centrifuge, deliveries per CPU second", watchers, false), goal: 1.5},
			{name: "centrifuge, tuned for memory", load: load.CentrifugeFanOut("centrifuge, tuned for memory, deliveries per CPU second", watchers, true)},
		},
	}
}

// memoryText returns what follows a load's rate in a row that compares memory too.
func (r *results) memoryText(row row, l *load.Load) string {
	if row.memoryOf == "" {
		return ""
	}
	return ", " + r.spread(l, memory).Text(" bytes a "+row.memoryOf)
}
