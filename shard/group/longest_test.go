package group_test

import (
	"testing"

	"github.com/usherhq/usher/waitroom"
)

// These tests measure how long one command holds a group's log. They run the jobs of longest_jobs_test.go at two small sizes, and
// count allocations or changes instead of time. The benchmark reports CPU time, with the largest inputs and states that the API allows:
//
//	go test ./shard/group -run '^$' -bench LongestCommand -benchtime 1x

// TestLongestCommandDoesNotGrow runs jobs at two sizes, and compares what their longest commands do.
func TestLongestCommandDoesNotGrow(t *testing.T) {
	offers := func(r *run) int64 { return int64(r.State.Event(0).LastHold()) }
	changes := func(r *run) (n int64) {
		for event := range uint32(r.State.Events()) {
			n += int64(r.State.Event(event).Version())
		}
		return n
	}
	for _, c := range []struct {
		job   string
		n     int
		meter func(*run) int64
	}{
		{"waitlist/many_offers", 8_000, offers},
		{"waitlist/many_criteria", 10_000, allocations},
		{"resale/repeated", 3_000, allocatedBytes},
		{"block/with_reasons", 20_000, allocatedBytes},
		{"expiry/single_seats", 2_000, changes},
		{"requests/usual", 20_000, offers},
		{"requests/many_nights", 6_000, allocations}, // each search allocates
		{"requests/expiries", 40_000, changes},
		{"requests/after_outage", 4_000, changes},
	} {
		t.Run(c.job, func(t *testing.T) {
			small, large := measure(t, jobs[c.job], c.n, c.meter), measure(t, jobs[c.job], 10*c.n, c.meter)
			if small.most == 0 || large.most > 2*small.most {
				t.Errorf("the count of the longest command is %d at size %d, and %d at ten times that", small.most, c.n, large.most)
			}
		})
	}
}

func TestChannelsCostLittleForEachSeat(t *testing.T) {
	const seats = 50_000
	if r := measure(t, jobs["channels/many"], seats, allocations); r.most > seats/20 {
		t.Errorf("%d allocations for %d seats", r.most, seats)
	}
}

func TestRoomsShareAStep(t *testing.T) {
	admitted := func(r *run) (n int64) {
		for no := range uint32(r.Rooms.Len()) {
			n += int64(r.Rooms.Room(no).Info(r.now).Admitted)
		}
		return n
	}
	job := func(r *run, rooms int) {
		r.create(hall(50), rooms)
		for event := range uint32(rooms) {
			r.queue(event, waitroom.Config{OpensAt: r.now + 1}, 200)
		}
		r.begin()
		r.now += 60_000
		r.must(&waitroom.Admit{Limit: 100, Shared: true})
		if last := r.Rooms.Room(uint32(rooms - 1)).Info(r.now); last.Admitted == 0 {
			t.Errorf("the last of %d rooms admits nobody", rooms)
		}
	}
	if few, many := measure(t, job, 5, admitted), measure(t, job, 50, admitted); many.most > few.most {
		t.Errorf("a step admits %d people to 5 rooms, and %d to 50", few.most, many.most)
	}
}
