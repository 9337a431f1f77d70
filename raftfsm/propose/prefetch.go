package propose

// A request travels between its caller's core and the proposer's, so each side's first read of a cache line is slow. Reading all
// lines in a row lets the CPU wait for them at once. The computed values only keep the compiler from removing the reads.

// prefetchCommands reads the cache lines of the commands. Its loop has no branches, so the CPU can run ahead.
//
//go:noinline
func prefetchCommands(requests []*Request) (meaningless int) {
	for _, r := range requests {
		// The operands are spread over the request's memory.
		meaningless += int(r.state.Load()) + int(r.commitIndex) + int(r.shortHolder[len(r.shortHolder)-1]) + r.Prefetch()
	}
	return meaningless
}

// fetch reads each cache line of the result, and returns the request's error.
func (r *Request) fetch() error {
	if res := &r.Result; res.Err != nil || res.Now+int64(cap(res.Conflicts)+len(res.Joined)+r.Prefetch()) != 0 {
		r.fetched++
	}
	return r.err
}
