package shard

import "testing"

func TestCacheReadsOnlyWhatMayHaveChanged(t *testing.T) {
	var c DueCache
	w := new(Writes)
	times := make([]DueTimes, 5000)
	for i := range times {
		times[i] = DueTimes{9000, 8000, 7000}
		w.Note(uint32(i))
	}
	expect := func(what string, now int64, wantReads int) {
		t.Helper()
		want := NeverDue
		reads := 0
		for _, at := range times {
			want = want.Min(at)
		}
		if got := c.Earliest(w, len(times), now, func(e uint32) DueTimes { reads++; return times[e] }); got != want || reads != wantReads {
			t.Errorf("%s: %+v after %d reads, want %+v after %d", what, got, reads, want, wantReads)
		}
	}
	expect("at first", 100, 5000)
	expect("idle", 200, 0)
	times[777].Rooms = 500
	w.Note(777)
	expect("after a write", 300, blockSize)
	expect("before its time", 498, 0)
	times[777].Rooms = 8000
	expect("at its time", 499, blockSize)
	expect("after the clock has gone back", 400, blockSize)
	w = new(*w)
	times[1].Seats = 600
	expect("of another state with the same counts", 400, 5000)
}
