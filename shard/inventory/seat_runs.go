package inventory

import (
	"iter"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/seating"
)

// SeatRuns is a compact list of seats in ascending order. A channel often has whole rows or sections, so commands name its seats
// as runs of consecutive numbers.
type SeatRuns []SeatRun

// SeatRun is Count seats with consecutive numbers.
type SeatRun struct{ First, Count uint32 }

// RunsOf converts a strictly ascending list of seats to runs.
func RunsOf(seats []uint32) (runs SeatRuns) {
	for _, seat := range seats {
		if last := len(runs) - 1; last >= 0 && runs[last].First+runs[last].Count == seat {
			runs[last].Count++
		} else {
			runs = append(runs, SeatRun{seat, 1})
		}
	}
	return runs
}

// All iterates over the seats, ascending.
func (r SeatRuns) All() iter.Seq[uint32] {
	return func(yield func(uint32) bool) {
		for _, run := range r {
			for i := range run.Count {
				if !yield(run.First + i) {
					return
				}
			}
		}
	}
}

func (r SeatRuns) has(seat uint32) bool {
	i, startsRun := slices.BinarySearchFunc(r, seat, func(run SeatRun, seat uint32) int { return int(run.First) - int(seat) })
	inPreviousRun := i > 0 && seat-r[i-1].First < r[i-1].Count
	return startsRun || inPreviousRun
}

func (r SeatRuns) fit(end uint32) bool {
	next := uint32(0)
	for _, run := range r {
		if run.First < next || run.Count == 0 {
			return false
		}
		if run.First >= end || run.Count > end-run.First { // First+Count could overflow
			return false
		}
		next = run.First + run.Count
	}
	return true
}

// list stores a run's start as the gap after the previous run, which mostly fits in one byte.
func (r *SeatRuns) list(f *fields.Fields) {
	next := uint32(0)
	fields.List(f, (*[]SeatRun)(r), seating.MaxSeats, func(f *fields.Fields, run *SeatRun) {
		gap := run.First - next
		f.U32(&gap)
		f.U32(&run.Count)
		run.First = next + gap
		next = run.First + run.Count
	})
}
