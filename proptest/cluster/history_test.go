//go:build slow

package cluster

import (
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/usherhq/usher/proptest/process"
)

// verb is what a client does with seats.
type verb string

const (
	doHold    verb = "hold"
	doExtend  verb = "extend"
	doRelease verb = "release"
	doBook    verb = "book"
	doCancel  verb = "cancel"
)

// verdict is what a client knows of the outcome of a call.
type verdict string

const (
	wasDone    verdict = "ok"
	wasRefused verdict = "refused"
	notApplied verdict = "not applied"
	unknown    verdict = "unknown"
)

// attempt is one request to one node.
type attempt struct {
	node       string
	start, end time.Duration // of the history
	verdict    verdict
	response   process.Response
	said       string // the response, or the error
}

// clusterCall is one operation of a client, with its requests: two at most during the load, with the
// same idempotency key.
type clusterCall struct {
	client int
	verb   verb
	event  string
	seats  []string
	hold   string          // hold_id; for doHold, once the hold is granted
	token  uint64          // fencing token, likewise
	nights []process.Night // of a stay; event and seats are those of the first night
	order  *order          // of a claim at the on-sale; for the best seats, seats is nil until they are granted
	write  process.Request // as it was sent
	single bool            // the client does not try a second time
	tries  []attempt
	taken  map[string]string // of a refused hold: the status of the seats that were taken
}

func (c *clusterCall) last() *attempt { return &c.tries[len(c.tries)-1] }

// verdict returns the verdict of the last try. It is unknown if the last try was not applied, but the first may have been.
func (c *clusterCall) verdict() verdict {
	v := c.last().verdict
	if v == notApplied && c.tries[0].verdict == unknown {
		return unknown
	}
	return v
}

// failed reports whether the client got no definite response.
func (c *clusterCall) failed() bool { v := c.verdict(); return v == unknown || v == notApplied }

func (c *clusterCall) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "client %d: %s %s %v %s/%d", c.client, c.verb, c.event, c.seats, c.hold, c.token)
	for _, a := range c.tries {
		fmt.Fprintf(&b, "\n    %s %v–%v %s: %.300s", a.node, a.start.Round(time.Microsecond), a.end.Round(time.Microsecond), a.verdict, a.said)
	}
	return b.String()
}

// history has all calls, in the order in which they ended. It is safe for concurrent use.
type history struct {
	began time.Time

	mu    sync.Mutex
	calls []*clusterCall
}

func newHistory() *history { return &history{began: time.Now()} }

func (h *history) now() time.Duration { return time.Since(h.began) }

func (h *history) add(c *clusterCall) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.calls = append(h.calls, c)
}

func (h *history) all() []*clusterCall {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.calls[:len(h.calls):len(h.calls)]
}

// accepted returns the time at which the first write of an event was accepted, of those that began after
// a given time. If node is not empty, only writes that this node answered count.
func (h *history) accepted(event, node string, after time.Duration) (time.Duration, bool) {
	first := time.Duration(0)
	found := false
	for _, c := range h.all() {
		a := c.last()
		if c.event != event || a.verdict != wasDone || a.start < after || node != "" && a.node != node {
			continue
		}
		if !found || a.end < first {
			first = a.end
			found = true
		}
	}
	return first, found
}

// failures returns the calls that began after a given time and got no definite response.
func (h *history) failures(after time.Duration) (out []*clusterCall) {
	for _, c := range h.all() {
		if c.failed() && c.tries[0].start >= after {
			out = append(out, c)
		}
	}
	return out
}

// summary summarizes a run: the number of calls by verb and verdict.
func (h *history) summary() string {
	counts := map[string]int{}
	again := 0
	for _, c := range h.all() {
		counts[string(c.verb)+" "+string(c.verdict())]++
		if len(c.tries) > 1 {
			again++
		}
	}
	return fmt.Sprintf("%d calls (%d of them twice) in %v: %v", len(h.all()), again, h.now().Round(time.Millisecond), counts)
}
