//go:build linux

package main

import (
	"fmt"

	"github.com/usherhq/usher/cmd/compare/internal/load"
)

// stayRows compares hotel stays of 1 to 7 nights, and counts only claims that win. PostgreSQL gets many claims in a transaction
// only where Usher gets batches.
func stayRows() []row {
	named := load.Stays{Rooms: 500, Nights: 365}
	searched := named
	searched.Search = true

	batched := stayRow("stays-many", "batched", load.InBatches, named.By(8, 256), named.By(4, 256))
	const replicated = "PostgreSQL with two replicas, 256 in a transaction"
	batched.rivals = append(batched.rivals, rival{name: replicated, load: named.By(4, 256).Postgres(replicated, 2)})
	return []row{
		stayRow("stays", "one per call", load.OverWebsocket, named.By(8, 256), named.By(64, 1)),
		stayRow("stays-best", "one per call", load.OverWebsocket, searched.By(8, 256), searched.By(64, 1)),
		batched,
		stayRow("stays-http", "one per round trip", load.OverHTTP, named.By(64, 1), named.By(64, 1)),
		longStayRow(named.By(8, 256)),
	}
}

func longStayRow(hotel load.Stays) row {
	short := hotel
	short.Length = 1
	long := hotel
	long.Length = 14
	return row{
		id: "stays-long", work: "CPU time of a stay of 14 nights, batched", value: cpuTime,
		usher:  long.Usher("Usher, stays of 14 nights", load.InBatches),
		rivals: []rival{{name: "a stay of one night", load: short.Usher("Usher, stays of one night", load.InBatches)}},
	}
}

func stayRow(id, how string, over load.Transport, usher, postgres load.Stays) row {
	what := "stays in a named room"
	if usher.Search {
		what = "stays in any free room"
	}
	rivalName := fmt.Sprintf("PostgreSQL, %d clients", postgres.Connections)
	if postgres.Batch > 1 {
		rivalName = fmt.Sprintf("PostgreSQL, %d in a transaction", postgres.Batch)
	}
	work := what + ", " + how
	return row{
		id: id, work: work, long: true, usher: usher.Usher("Usher, "+work, over),
		rivals: []rival{{name: rivalName, load: postgres.Postgres(rivalName+", "+what, 0)}},
	}
}
