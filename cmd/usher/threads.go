package main

import (
	"os"
	"runtime"
)

// addThread lets one more goroutine run at a time than the machine has CPUs. While a goroutine waits for the disk, the
// runtime counts it as running for about as long as a write takes. On two CPUs, the goroutines that send the same
// entry to the other replicas would wait for it. GOMAXPROCS, if set, stays.
func addThread() {
	if os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(runtime.GOMAXPROCS(0) + 1)
	}
}
