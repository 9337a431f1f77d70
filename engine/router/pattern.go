package router

// Pattern is a way to allocate seats. Its value is its name in the API.
type Pattern string

// The patterns.
const (
	Direct     Pattern = "direct"      // exactly these seats, all or none
	SkipLocked Pattern = "skip_locked" // unavailable seats are replaced
	Optimistic Pattern = "optimistic"  // these seats, if their versions have not changed
	Lease      Pattern = "lease"       // held for a short time, to be renewed
	Queue      Pattern = "queue"       // with an admission token
)

// What a request accepts in place of unavailable seats. Any other value means Exact.
const (
	Exact      = "exact"      // nothing
	Suggest    = "suggest"    // proposals of other seats
	Substitute = "substitute" // other seats
)
