//go:build linux

package main

import (
	"slices"

	"github.com/usherhq/usher/cmd/compare/internal/load"
)

// realRows compares real claims with Redis and PostgreSQL, which have no replicas. A real claim has a pair of seats, an
// admission, a ticket type, a per-holder limit and an idempotency key.
func realRows() []row {
	const socket, library = "Over a socket", "As a library"
	batch := way{where: socket, how: "batched", bench: overSocket("batch"), batched: true}
	websocket := way{where: socket, how: "one per call", bench: overSocket("websocket")}
	http := way{where: socket, how: "one per round trip", bench: overSocket("http"), lone: true}
	holdMany := way{where: library, how: "batched", bench: asLibrary("--real", "--batch", "256"), batched: true}
	hold := way{where: library, how: "one per call", bench: asLibrary("--real")}

	const named, best = false, true
	return []row{
		batch.row("socket-many", named),
		batch.row("socket-best-many", best),
		websocket.row("socket", named),
		websocket.row("socket-best", best),
		http.row("socket-http", named),
		holdMany.row("real-many", named),
		holdMany.row("best-many", best),
		hold.row("real", named),
		hold.row("best", best),
	}
}

// way describes how claims reach Usher's three replicas, so that the rivals can be called in a comparable way.
type way struct {
	where, how string
	bench      load.UsherBench
	batched    bool // PostgreSQL gets many claims in each transaction
	lone       bool // each connection carries one claim at a time, for Redis too
}

// overSocket keeps 4,000 claims in flight with "batch" or "websocket", about as many as Redis gets. With "http", 64 buyers each
// send one claim at a time.
func overSocket(over string) load.UsherBench {
	return load.UsherBench{Args: []string{"api", "--real", "--nodes", "3", "--over", over, "--senders", "4"}, Timed: true, Section: over, Rate: "claims_per_second"}
}

func asLibrary(args ...string) load.UsherBench {
	return load.UsherBench{Args: append([]string{"claims"}, args...), Timed: true, Rate: "wins_per_second"}
}

// row counts only claims that win.
func (w way) row(id string, best bool) row {
	what := "named seats"
	if best {
		what = "best available"
		w.bench.Args = append(slices.Clone(w.bench.Args), "--best")
	}

	// Independent callers can share a Redis pipeline, as they can share a websocket. They cannot share a transaction, so
	// PostgreSQL gets batches only where Usher does.
	redis := load.Real{Seats: seats, Best: best, Connections: 32, Batch: 128}
	redisName := "Redis, pipelined by 128"
	postgres := load.Real{Seats: seats, Best: best, Connections: 64, Batch: 1}
	postgresName := "PostgreSQL, 64 clients"
	if w.lone {
		redis.Connections = 64
		redis.Batch = 1
		redisName = "Redis, 64 clients"
	}
	if w.batched {
		postgres.Connections = 4
		postgres.Batch = 256
		postgresName = "PostgreSQL, 256 in a transaction"
		if best {
			// Use fewer connections, because each search must skip the rows that the other open transactions have sold.
			postgres.Connections = 2
		}
	}
	work := w.where + ": " + what + ", " + w.how
	return row{
		id: id, work: work, long: true, usher: w.bench.Load("Usher, real claims. " + work),
		rivals: []rival{
			{name: redisName, load: redis.Redis(redisName + ", real claims, " + what)},
			{name: postgresName, load: postgres.Postgres(postgresName + ", real claims, " + what)},
		},
	}
}
