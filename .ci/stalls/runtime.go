// The script in this directory adds these functions to Go's runtime, so that goroutines stall at random, as on a very busy
// machine. The variable STALL says which ones:
//
//	background  those that are not a test's own, and servers after a write: a test that does not wait for them fails
//	all         any goroutine, and both ends of a connection: a test that must be quick fails

package runtime

import _ "unsafe"

var (
	stallMode string

	// No stall happens before these times, in nanotime, so that tests with much work still end.
	threadRunsUntil [256]int64 // by the thread's id
	writerRunsUntil [256]int64 // by the goroutine's id
)

// stall sometimes stops the thread that runs gp, as the kernel does when other programs need the CPU.
func stall(gp *g) {
	mp := getg().m
	isUnsafe := mp.locks != 0 || mp.mallocing != 0 || mp.preemptoff != "" // the runtime is in a critical section
	if stallMode == "" || isUnsafe || cheaprandn(8) != 0 {
		return
	}

	now := nanotime()
	until := &threadRunsUntil[uint8(mp.id)]
	if now < *until || stallMode == "background" && funcname(findfunc(gp.gopc)) == "testing.(*T).Run" {
		return
	}

	// After a stall, the thread runs for three times as long.
	micros := 1_000 + cheaprandn(9_000)
	if percent := cheaprandn(100); percent < 3 {
		micros = 60_000 + cheaprandn(60_000)
	} else if percent < 25 {
		micros = 15_000 + cheaprandn(25_000)
	}
	systemstack(wakep) // another thread goes on with the other goroutines
	usleep(micros)
	*until = now + 4*int64(micros)*1_000
}

// stallAfterWrite sometimes lets the other end of a connection act on a write before the writer goes on.
//
//go:linkname stallAfterWrite net.stallAfterWrite
func stallAfterWrite(dialed bool) {
	gp := getg()
	now := nanotime()
	until := &writerRunsUntil[uint8(gp.goid)]
	chosen := stallMode == "background" && !dialed && cheaprandn(2) == 0 || stallMode == "all" && cheaprandn(8) == 0
	if !chosen || now < *until || gp.bubble != nil {
		return
	}
	nanos := int64(5_000+cheaprandn(35_000)) * 1_000
	*until = now + nanos*3/2
	timeSleep(nanos)
}
