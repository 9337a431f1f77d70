//go:build linux

package main

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
)

// Clients record for each seat what every call did or saw, with the call's start and end. Each seat's history must be
// linearizable, and each response at least as new as every write that was acknowledged before its request.

// never is the end of an operation that takes effect at an unknown time after its start.
const never = time.Duration(math.MaxInt64)

type verb string

const (
	hold verb = "holds"
	book verb = "books"
	free verb = "frees"
	see  verb = "sees"
)

type operation struct {
	holder     string
	verb       verb
	token      uint64            // the fencing token of a hold, which must rise; 0 if it is unknown
	status     engine.SeatStatus // for see: the status seen. If the seat is taken, it must be by another holder
	start, end time.Duration
}

func (o operation) String() string {
	text := fmt.Sprintf("%10.6f to %10.6f  %s %s it", o.start.Seconds(), o.end.Seconds(), o.holder, o.verb)
	if o.end == never {
		text = fmt.Sprintf("%10.6f or later       %s %s it", o.start.Seconds(), o.holder, o.verb)
	}
	switch o.verb {
	case hold:
		return fmt.Sprint(text, " with token ", o.token)
	case see:
		return fmt.Sprint(text, " ", o.status)
	}
	return text
}

type seatHistory []operation

type seatState struct {
	status engine.SeatStatus
	holder string
	token  uint64 // the highest so far
}

func (s seatState) step(o operation) (seatState, bool) {
	own := s.holder == o.holder
	switch o.verb {
	case hold:
		tokenRises := o.token == 0 || o.token > s.token
		return seatState{engine.SeatHeld, o.holder, max(s.token, o.token)}, s.status == engine.SeatAvailable && tokenRises
	case book:
		return seatState{engine.SeatBooked, s.holder, s.token}, own && s.status == engine.SeatHeld
	case free:
		return seatState{engine.SeatAvailable, "", s.token}, own
	}
	return s, s.status == o.status && !own
}

var seatModel = porcupine.Model{
	Init: func() any { return seatState{status: engine.SeatAvailable} },
	Step: func(state, input, _ any) (bool, any) {
		next, ok := state.(seatState).step(input.(operation))
		return ok, next
	},
}

func (h seatHistory) isLinearizable() bool {
	ops := make([]porcupine.Operation, len(h))
	for i, o := range h {
		ops[i] = porcupine.Operation{Input: o, Call: int64(o.start), Return: int64(o.end)}
	}
	return porcupine.CheckOperations(seatModel, ops)
}

func (h seatHistory) String() string {
	var b strings.Builder
	for _, o := range h.sorted()[max(0, len(h)-16):] {
		fmt.Fprint(&b, "\n", o)
	}
	return b.String()
}

func (h seatHistory) sorted() seatHistory {
	return slices.SortedStableFunc(slices.Values(h), func(a, b operation) int { return cmp.Compare(a.start, b.start) })
}

// contradiction returns the history up to the first response that cannot be explained.
func (h seatHistory) contradiction() seatHistory {
	h = h.sorted()
	for _, last := range h {
		upTo := slices.DeleteFunc(slices.Clone(h), func(o operation) bool { return o.start > last.end })
		// Drop the reads that end later, since they may have seen operations that were cut off.
		settled := slices.DeleteFunc(slices.Clone(upTo), func(o operation) bool { return o.verb == see && o.end > last.end })
		if !settled.isLinearizable() {
			return upTo
		}
	}
	return h
}

func checkLinearizability() {
	for _, ev := range events {
		for no, h := range ev.seats {
			if !h.isLinearizable() {
				fail("linearizability", "no order explains the responses about seat %s of %s:%v", seatID(no), ev.id, h.contradiction())
			}
		}
	}
}

func (ev *event) record(seatIDs []string, o operation) {
	for _, id := range seatIDs {
		no := seatNumber(id)
		ev.seats[no] = append(ev.seats[no], o)
	}
}

// saw records that a response has shown a seat with a status. It skips a held seat whose hold may be missing from the history: in
// the shared row, a losing multi-event claim holds seats without saying which, and in requestEvent an offer may expire before its
// buyer learns of it.
func (ev *event) saw(holder string, no int, status engine.SeatStatus, start, end time.Duration) {
	mayHaveUnknownHolds := categoryOf(no) == "shared" || ev == requestEvent
	if status == engine.SeatHeld && mayHaveUnknownHolds {
		return
	}
	ev.seats[no] = append(ev.seats[no], operation{holder: holder, verb: see, status: status, start: start, end: end})
}

type versionAt struct {
	version uint64
	at      time.Duration
}

// acknowledge records the version in a write's response. It then reads the seat map at every faulted node and a few others,
// because this is the best moment to catch a stale read.
func (ev *event) acknowledge(version uint64) {
	if n := len(ev.acknowledged); n == 0 || ev.acknowledged[n-1].version < version {
		ev.acknowledged = append(ev.acknowledged, versionAt{version, kernel.Now()})
	}
	for _, n := range members() {
		if slices.Contains(faulted, &n.server) || kernel.OneIn(16) {
			go ev.readAt(n)
		}
	}
}

func (ev *event) checkFresh(what string, version uint64, requested time.Duration) {
	firstLater := sort.Search(len(ev.acknowledged), func(i int) bool { return ev.acknowledged[i].at >= requested })
	before := ev.acknowledged[:firstLater]
	if n := len(before); n > 0 && before[n-1].version > version {
		fail("stale response", "%s began at %v, and has version %d of %s, but version %d was acknowledged at %v",
			what, requested, version, ev.id, before[n-1].version, before[n-1].at)
	}
}

// sawMap checks that everybody sees the same seats at a version.
func (ev *event) sawMap(who string, version uint64, packed []byte) {
	if ev == cancelledEvent {
		packed = withoutBlocks(packed)
	}
	if first, ok := ev.maps[version]; ok && first != string(packed) {
		fail("seat map", "%s has the seats %x at version %d of %s, but somebody had %x", who, packed, version, ev.id, first)
	}
	ev.maps[version] = string(packed)
}

// withoutBlocks shows the seats that a cancellation has blocked as available, since it does so without a new version.
func withoutBlocks(packed []byte) []byte {
	const lowBits = 0b01010101
	out := make([]byte, len(packed))
	for i, four := range packed {
		blocked := four & (four >> 1) & lowBits
		out[i] = four &^ (blocked | blocked<<1)
	}
	return out
}

func (ev *event) readAt(n *node) {
	start := kernel.Now()
	what := "a linearizable read at " + n.Name
	m, err := attempt(n, linearizable(ev.seatMap))
	if err != nil {
		expect(what, err, retryable...)
		return
	}
	ev.checkFresh(what, m.Version, start)
	ev.sawMap(n.Name, m.Version, m.Packed)
	if ev == cancelledEvent { // nobody claims its hot seats
		return
	}
	if start < ev.lastRead { // skip overlapping reads, since each doubles the time of the linearizability check
		return
	}
	ev.lastRead = kernel.Now()
	for no := range hotSeats {
		ev.saw("a reader at "+n.Name, no, m.Status(no), start, kernel.Now())
	}
}

func (ev *event) seatMap(ctx context.Context, e *engine.Engine) (*engine.SeatMap, error) {
	return e.SeatMap(ctx, ev.id, 0)
}
