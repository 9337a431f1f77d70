// Package neighbors runs one organizer's sale on a real node, while a visitor without a key, a buyer and another organizer each
// do their worst.
//
//	TestNoisyNeighbors         the sale has no failed call, and the node stays up within 2 GiB
//	BenchmarkNoisyNeighbors    the sale's p99 latency, alone, beside each of them, and beside all
//
// Run the benchmark with:
//
//	go test -tags slow ./proptest/product/neighbors -run '^$' -bench . -benchtime 3x
//
// Begin reading at neighbors_test.go. abuses_test.go lists what the neighbors do.
package neighbors
