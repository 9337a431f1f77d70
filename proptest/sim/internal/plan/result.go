package plan

import "time"

type Result struct {
	TraceHash uint64
	Simulated time.Duration
	Counters  map[string]int
	Failure   *Failure // nil if the run has passed
}

type Failure struct {
	Check   string
	Message string
	History []string // the last faults, starts, stops, elections and warnings
}

// These counters measure a run. All others count rare paths: see RarePaths.
const (
	Calls        = "calls"
	Faults       = "faults"
	Elections    = "elections"           // since the start of the sale
	LongestPause = "longest pause in ms" // between two sales of an event. It is measured only for a script that bounds it
	Recovery     = "recovery in ms"      // from the end of the faults until every node sells every event
)

var Measures = []string{Calls, Faults, Elections, LongestPause, Recovery}

// RarePaths returns the counters that a long run must raise. If one stays at 0, the simulator no longer tests what it counts.
func RarePaths() []string {
	paths := []string{
		"lost write", "torn write", "lost directory change", "full send buffer", "unwritten pages evicted",
		"full disk in a chosen write", "full disk in a truncation", "snapshot's number flipped",
		"snapshot installed", "crash in an install", "snapshot restored", "log suffix replaced", "early election", "node stopped itself", "corruption detected",
		"disk replaced", "node joined", "node left", "digests compared",
		"two nodes moved at once", "address reused", "moved with an old list", "start with a new list",
		"unknown outcome", "late retry", "seat contested", "area sold out", "limit enforced", "hold expired", "multi-group booking",
		"multi-group rejection", "payment declined", "capture failed", "provider response lost", "move", "partial refund", "draw verified",
		"exchange", "exchange paid", "exchange declined", "exchange contested", "exchange retried", "exchange with a voucher", "night cancelled",
		"span sold", "span contested", "stay extended", "stay shortened", "stay shifted", "stay contested", "stay's payment declined",
		"stay's change retried", "stay changed after eviction", "unit assigned", "assignment retried", "assignment after eviction",
		"turn forgotten", "admission", "webhook repeated", "claim through gateway", "watcher resumed", "watcher stale", "restore to a moment", "erasure verified",
		"mail deferred", "mail repeated after a lost reply", "mail repeated after a failover", "postponement mailed",
		"request changed", "nothing fitted", "offer in a presale", "offer after a failover", "offer accepted", "offer booked", "offer expired",
		"event evicted", "refund after eviction", "erasure after eviction", "evicted page changed",
		"package", "renewal held", "renewal missed", "ballot result mailed",
		"cancelled event refunded", "booking outlived a night", "payment met a cancellation", "ticket resold", "resale withdrawn",
		"waiting party served", "waiting party left", "check-in", "pass scanned", "ended ticket refused", "voucher used up", "any_of retried",
		"same seats", "guest booking", "guest secret rotated", "network share kept", "revoked key refused", "feed interrupted",
		"place taken over", "takeover retried",
		"added room retried", "admitted by an added room", "hold paid after a room was added", "second session refused",
		"tour's limit enforced", "tour's limit added", "claim in a tour retried",
		"prepaid booking", "prepaid without a key", "prepaid retried", "bookings in one batch", "wrong amount refunded", "rival payment refunded",
		"hold confirmed", "expired hold confirmed", "expired hold refused", "confirmation retried after eviction",
		"adjustment retried", "adjustment after eviction", "stocktake", "out of stock", "product's limit enforced", "return retried",
		"unit written off", "return after eviction",
		"line held by a guarantee", "promised seat refused", "last seats promised", "promise kept after a retry",
		"kept money refunded", "ticket type sold out", "tax refunded", "audit entry from an outbox",
		"order imported", "import retried", "import abandoned", "interrupted import settled", "torn append dropped", "corrupt last append refused",
		"backup gap", "moment in a gap", MeetAtNodes, MeetAtGateway, Rehearsal,
	}
	for _, k := range kinds {
		paths = append(paths, string(k.kind))
	}
	return paths
}
