// Package bench holds the benchmarks that run the engine in their own process: usher bench claims, api, checkout, lease, queue,
// onsale, patterns, survey and years. NAME.go defines the flags of each, and NAME_*.go the rest. Start at claims.go. real.go creates the
// events and buyers of --real.
//
// harness*.go is what they share. [runBenchmark] opens an engine, measures it, prints the report and judges it. A [stage] creates
// events, and keeps the clients' own ledger of what they were granted. A [load] runs workers, and collects their latencies and
// errors. Package crowd, the benchmark with separate processes, uses the exported parts of the harness.
package bench
