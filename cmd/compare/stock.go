//go:build linux

package main

import "github.com/usherhq/usher/cmd/compare/internal/load"

// stockRows measures a drop, in which a sale is a hold and its confirmation. There are more buyers than two cores serve in a
// measurement.
func stockRows() []row {
	const single, batched = "Stock, 64 callers", "Stock, batched"
	const postgres = "PostgreSQL, 64 clients"
	callers := load.Drop{Buyers: 100_000, Callers: 64, Batch: 1}
	batches := load.Drop{Buyers: 300_000, Callers: 2, Batch: 1000}
	return []row{
		{
			id: "stock-64", work: single, usher: callers.Usher(single + ": Usher"),
			rivals: []rival{{name: postgres, load: callers.Postgres(single + ": " + postgres)}},
		}, {
			id: "stock-batched", work: batched, usher: batches.Usher(batched + ": Usher"),
			rivals: []rival{{name: valkeyCombined, load: batches.Valkey(batched + ": " + valkeyCombined)}},
		},
	}
}
