//go:build slow

package cluster

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
)

// seatOp is what a call does with one of its seats. With the verb doRead it is an observation of the seat.
type seatOp struct {
	verb  verb
	token uint64
	call  *clusterCall // for messages
}

// doRead observes a seat, and its result is the seat's status. A refusal that names a seat is such
// an observation, and so is the map of a cluster at rest.
const doRead verb = "read"

// seatResult is the result of an operation. For a granted hold it has the hold's token.
type seatResult struct {
	verdict verdict
	token   uint64
	status  string
}

// seatState is the state of a seat. Holds do not expire during these tests.
type seatState struct {
	status string // available, held, booked
	token  uint64 // of the hold that has the seat; 0: no client knows the token
	last   uint64 // highest token ever granted
}

// seatModel defines what one seat may do. A call of unknown outcome has no end: it may take effect
// at any time after it began, or never, which is the same as after everything else.
var seatModel = porcupine.Model{
	Init: func() any { return seatState{status: "available"} },
	Step: func(state, input, output any) (bool, any) {
		return seatStep(state.(seatState), input.(seatOp), output.(seatResult))
	},
	DescribeOperation: func(input, output any) string { return fmt.Sprint(input, output) },
}

func seatStep(s seatState, op seatOp, r seatResult) (bool, seatState) {
	next, can := seatNext(s, op, r.token)
	switch {
	case op.verb == doRead:
		return s.status == r.status, s
	case r.verdict == wasDone:
		return can, next
	case can: // of unknown outcome
		return true, next
	}
	return true, s
}

// seatNext returns the seat's state after a verb, and whether the verb is possible.
func seatNext(s seatState, op seatOp, granted uint64) (seatState, bool) {
	mine := s.token == op.token && op.token != 0
	switch op.verb {
	case doHold:
		if granted == 0 { // no client got the response: the token is above all others, but unknown
			return seatState{"held", 0, s.last}, s.status == "available"
		}
		return seatState{"held", granted, granted}, s.status == "available" && granted > s.last
	case doExtend:
		return s, s.status == "held" && mine
	case doRelease:
		return seatState{"available", 0, s.last}, s.status == "held" && mine
	case doBook:
		return seatState{"booked", s.token, s.last}, s.status == "held" && mine
	case doCancel:
		return seatState{"available", 0, s.last}, s.status == "booked" && mine
	}
	return s, false
}

// never is the end of calls whose end is unknown.
const never = math.MaxInt64

// operations returns what the calls did with each seat, by event and seat.
func operations(calls []*clusterCall) map[string][]porcupine.Operation {
	out := map[string][]porcupine.Operation{}
	add := func(c *clusterCall, seat string, op seatOp, r seatResult, from, to time.Duration) {
		op.call = c
		key := c.event + " " + seat
		out[key] = append(out[key], porcupine.Operation{ClientId: c.client, Input: op, Output: r, Call: int64(from), Return: int64(to)})
	}
	for _, c := range calls {
		last := c.last()
		first := &c.tries[0]
		for _, seat := range c.seats {
			op := seatOp{verb: c.verb, token: c.token}
			if c.verb == doHold {
				op.token = 0
			}
			switch {
			case last.verdict == wasDone:
				add(c, seat, op, seatResult{verdict: wasDone, token: c.token}, first.start, last.end)
			case last.verdict == unknown, first.verdict == unknown:
				// A refusal of the last try says nothing of the first one, which may still be in progress.
				add(c, seat, op, seatResult{verdict: unknown}, first.start, never)
			}
			if status, ok := c.taken[seat]; ok {
				add(c, seat, seatOp{verb: doRead}, seatResult{status: status}, last.start, last.end)
			}
		}
	}
	return out
}

// linearize checks that one seat that does one thing after the other explains all responses about
// each seat, including the status at the end.
func (h *history) linearize(t testing.TB, final map[string]string) {
	t.Helper()
	at := int64(h.now())
	all := operations(h.all())
	for key, status := range final {
		all[key] = append(all[key], porcupine.Operation{Input: seatOp{verb: doRead}, Output: seatResult{status: status}, Call: at, Return: at + 1})
	}
	for key, ops := range all {
		switch porcupine.CheckOperationsTimeout(seatModel, ops, time.Minute) {
		case porcupine.Ok:
		case porcupine.Illegal:
			t.Errorf("the responses about seat %s contradict each other in every possible order:\n%s", key, describe(ops))
		default:
			t.Errorf("seat %s: the check of %d calls took more than a minute", key, len(ops))
		}
	}
}

func describe(ops []porcupine.Operation) string {
	slices.SortFunc(ops, func(a, b porcupine.Operation) int { return int(min(max(a.Call-b.Call, -1), 1)) })
	var b strings.Builder
	for _, o := range ops {
		op := o.Input.(seatOp)
		r := o.Output.(seatResult)
		if op.call == nil {
			fmt.Fprintf(&b, "at the end it is %s\n", r.status)
			continue
		}
		fmt.Fprintf(&b, "%s %v: %v\n", op.verb, r, op.call)
	}
	return b.String()
}
