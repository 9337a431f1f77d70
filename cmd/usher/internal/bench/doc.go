// Package bench has usher bench claims, api, checkout, lease and queue. Each has a file with its flags and its report, and its
// load beside it. real.go has the events and buyers of a real on-sale. Package harness has what all benchmarks share; onsale,
// patterns and crowd are larger simulations.
package bench
