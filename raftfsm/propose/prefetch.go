package propose

// This file loads requests into the CPU's cache. A request travels between its caller's core and the proposer's, so each side's
// first read of a cache line is slow. Reading all lines in a row lets the CPU wait for them at once, instead of one after the other.
// The values that these functions compute mean nothing: they only keep the compiler from removing the reads.

// prefetchCommands reads the cache lines of commands that callers have written. Its loop has no branches, so the CPU can run ahead.
// Without it, the proposer would wait for each command, and then again for the command's seats.
//
//go:noinline
func prefetchCommands(requests []*Request) (meaningless int) {
	for _, r := range requests {
		// The terms are spread over the request's memory. Prefetch reads the lines of the command itself.
		meaningless += int(r.state.Load()) + int(r.commitIndex) + int(r.shortHolder[len(r.shortHolder)-1]) + r.Prefetch()
	}
	return meaningless
}

// fetch reads each cache line of the result that the proposer has just written, and returns the request's error.
func (r *Request) fetch() error {
	// The condition touches fields all over the result and the command. Its value does not matter, and neither does r.fetched.
	if res := &r.Result; res.Err != nil || res.Now+int64(cap(res.Conflicts)+len(res.Joined)+r.Prefetch()) != 0 {
		r.fetched++
	}
	return r.err
}
