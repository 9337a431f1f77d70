package main

import (
	"os"
	"runtime"
)

// addThread raises GOMAXPROCS by one, unless the variable is set. A goroutine in a short disk write keeps its scheduler slot, so on
// two CPUs the goroutines that send the same entry to the other replicas would have to wait for it.
func addThread() {
	if os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(runtime.GOMAXPROCS(0) + 1)
	}
}
