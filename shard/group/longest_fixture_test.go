package group_test

import (
	"crypto/sha256"
	"fmt"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
	"github.com/usherhq/usher/waitroom"
)

const (
	hour      = 3_600_000
	stepLimit = 4096 // as the leader proposes it
)

// run is a group that applies each command as an entry of its own, and measures those that come after begin.
type run struct {
	testing.TB
	group.Group
	now int64

	meter       func(*run) int64 // a count that only grows; nil: the job is still being prepared
	nextMeter   func(*run) int64
	most, total int64 // of one command, and of all
}

// measure runs a job of size n.
func measure(t testing.TB, job func(*run, int), n int, meter func(*run) int64) *run {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	r := &run{TB: t, Group: group.New(), now: 1_800_000_000_000, nextMeter: meter}
	r.must(&shard.Upgrade{Version: shard.IsolationVersion})
	job(r, n)
	return r
}

func memory() (m runtime.MemStats) {
	runtime.ReadMemStats(&m)
	return m
}

func allocations(*run) int64    { return int64(memory().Mallocs) }
func allocatedBytes(*run) int64 { return int64(memory().TotalAlloc) }

// begin ends the preparation. Commands then copy what they change, as after a snapshot.
func (r *run) begin() {
	r.Freeze()
	runtime.GC()
	r.meter = r.nextMeter
}

func (r *run) apply(c opcode.Command) (out group.Result) {
	if r.meter != nil {
		defer func(before int64) {
			used := r.meter(r) - before
			r.most = max(r.most, used)
			r.total += used
		}(r.meter(r))
	}
	r.Apply(r.Advance(r.now), &group.Envelope{Cmd: c}, &out)
	return out
}

func (r *run) must(c opcode.Command) group.Result {
	out := r.apply(c)
	if out.Err != nil {
		r.Helper()
		r.Fatalf("%T: %v", c, out.Err)
	}
	return out
}

// pass lets time pass, and applies what the leader then proposes.
func (r *run) pass(d time.Duration) {
	for r.now += d.Milliseconds(); ; {
		switch {
		case r.State.NextDue() <= r.now:
			r.must(&shard.Expire{Limit: shard.ExpireLimit})
		case r.Rooms.Due(r.now):
			r.must(&waitroom.Admit{Limit: stepLimit, Shared: true})
		case r.Office.NextDue() <= r.now:
			r.must(&boxoffice.Step{Limit: stepLimit})
		default:
			return
		}
	}
}

// hall returns a plan with rows of 50 seats and an area of as many places. In each row one seat is accessible, and one for a
// companion.
func hall(seats int) *seating.PlanSpec {
	spec := &seating.PlanSpec{Categories: 1, Sections: 1, Areas: []seating.PlanArea{{Capacity: uint32(seats)}}, Seats: make([]seating.PlanSeat, seats)}
	for i := range spec.Seats {
		row := i / 50
		spec.Seats[i] = seating.PlanSeat{Row: i%50 == 0, Accessible: i%50 == 0, Companion: i%50 == 1, X: int32(row%20*52 + i%50), Y: int32(row / 20)}
	}
	return spec
}

// put stores a document as a chart of so many seats.
func (r *run) put(doc []byte, seats int) (sum [32]byte) {
	sum = sha256.Sum256(doc)
	for at := 0; at < len(doc); at += shard.ChunkBytes {
		r.must(&shard.ChartChunk{Sum: sum, Blob: sum, Seats: uint32(seats), Size: uint32(len(doc)), Offset: uint32(at), Data: doc[at:min(at+shard.ChunkBytes, len(doc))]})
	}
	return sum
}

// create creates events with one plan.
func (r *run) create(spec *seating.PlanSpec, events int) {
	plan := r.put(spec.Encode(), len(spec.Seats))
	for range events {
		r.must(&shard.CreateEvent{ID: fmt.Sprint("event ", r.State.Events()), Chart: plan, Plan: plan})
	}
}

// seats returns count seat numbers from first on.
func seats(first, count int) []uint32 {
	list := make([]uint32, count)
	for i := range list {
		list[i] = uint32(first + i)
	}
	return list
}

func (r *run) hold(event uint32, seats []uint32) uint32 {
	return r.must(&shard.Hold{Event: event, Seats: seats, TTL: hour, Holder: fmt.Append(nil, "holder ", r.State.Event(event).LastHold())}).Number
}

// holdAll holds all seats of an event, so many in each hold.
func (r *run) holdAll(event uint32, each int) (holds []uint32) {
	for part := range slices.Chunk(seats(0, int(r.State.Event(event).Seats())), each) {
		holds = append(holds, r.hold(event, part))
	}
	return holds
}

var euro = [3]byte{'E', 'U', 'R'}

// buy pays for a hold, and returns the booking.
func (r *run) buy(event, hold uint32) uint32 {
	checkout := r.must(&shard.Pay{Event: event, Hold: hold, Amount: 1000, Currency: euro, Method: []byte("bank")}).Number
	return r.must(&shard.Settle{Checkout: checkout, Word: shard.ReportCaptured, Payment: []byte("p"), Amount: 1000, Currency: euro}).Number
}

func (r *run) sellOut(event uint32, each int) {
	for _, hold := range r.holdAll(event, each) {
		r.buy(event, hold)
	}
}

// places returns what a booking has paid for its seats and places.
func (r *run) places(booking uint32) (list []boxoffice.Place) {
	for _, code := range r.State.Event(0).BookingSeats(booking) {
		for range inventory.People([]uint32{code}) {
			list, _ = boxoffice.WithPlace(list, boxoffice.Place{Seat: code, Amount: 1})
		}
	}
	return list
}

func (r *run) giveBack(booking uint32) {
	r.must(&boxoffice.GiveBack{Booking: booking, Seats: slices.Clone(r.State.Event(0).BookingSeats(booking)), Has: r.places(booking)})
}

// fillArea sells all places of event 0, so many to each booking.
func (r *run) fillArea(each int) {
	for range int(r.State.Event(0).Area(0).Capacity) / each {
		r.buy(0, r.hold(0, []uint32{inventory.AreaCode(0, uint32(each))}))
	}
}

// queue opens a waiting room for an event, and lets people join it.
func (r *run) queue(event uint32, cfg waitroom.Config, people int) {
	cfg.MaxActive = 10_000
	cfg.NewPerMinute = waitroom.MaxCount
	cfg.FirstUse = hour
	cfg.Session = hour
	join := &waitroom.Join{Room: r.must(&waitroom.OpenRoom{ID: fmt.Sprint("room ", event), Event: event, Config: cfg}).Number}
	for i := range people {
		join.Entrants = append(join.Entrants, entrant(i))
		if len(join.Entrants) == waitroom.MaxJoin || i == people-1 {
			r.must(join)
			join.Entrants = join.Entrants[:0]
		}
	}
}

func entrant(i int) waitroom.Entrant {
	sum := sha256.Sum256([]byte{byte(i), byte(i >> 8), byte(i >> 16), byte(i >> 24)})
	return waitroom.Entrant{ID: [16]byte(sum[:16])}
}
