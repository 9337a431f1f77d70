package events

import (
	"cmp"
	"iter"
	"math"
	"time"

	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/onsale"
	"github.com/usherhq/usher/engine/report"
)

const (
	maxSteps = 180
	hour     = 3600 // seconds, like all times in this file
)

type saleSeries struct {
	movements iter.Seq[report.Movement]
	currency  string
	line      []queue.Sample // samples of the waiting room, oldest first
}

// span returns the first and the last second to show. Unless minutes is 0, it limits them to the recent past. Imported bookings
// do not mark the sale's start, because they may be years old.
func (c saleSeries) span(now int64, minutes int) (first, last int64, begun bool) {
	first = math.MaxInt64
	for m := range c.movements {
		last = max(last, m.At)
		if m.Bookings > 0 {
			first = min(first, m.At)
		}
	}
	if n := len(c.line); n > 0 {
		first = min(first, c.line[0].At)
		last = max(last, c.line[n-1].At)
		if c.line[n-1].Waiting > 0 {
			last = now
		}
	}
	if minutes > 0 {
		first = max(first, now-60*int64(minutes))
	}

	// Extend the plot to the present, unless the sale has been quiet for an hour.
	if minutes > 0 || now-last < hour {
		last = now
	}
	return min(first, last), last, first != math.MaxInt64
}

func stepFor(span int64) int64 {
	for _, step := range []int64{5, 10, 30, 60, 120, 300, 600, 1800, hour, 3 * hour, 6 * hour} {
		if span < step*maxSteps {
			return step
		}
	}
	return 24 * hour * (span/(24*hour*maxSteps) + 1)
}

// history returns points at multiples of the step, so that they stay the same from one poll to the next.
func (c saleSeries) history(now int64, minutes int) (_ []onsale.Point, stepSeconds int) {
	first, last, begun := c.span(now, minutes)
	step := stepFor(last - first)
	if !begun {
		return []onsale.Point{}, int(step)
	}
	first -= first % step

	// Point 0 also collects everything before the period shown.
	pointAfter := func(second int64) int { return int(max(min(second, last)-first+step, 0) / step) }

	points := make([]onsale.Point, pointAfter(last)+1)
	for m := range c.movements {
		p := &points[pointAfter(m.At)]
		p.Tickets += int(m.Tickets)
		p.Bookings += int(m.Bookings)
		if m.Net.Currency == c.currency {
			p.Revenue += m.Net.Amount
		}
	}

	var sum onsale.Point
	for i, p := range points {
		at := time.Unix(min(first+int64(i)*step, last+1), 0).UTC()
		sum = onsale.Point{At: at, Tickets: sum.Tickets + p.Tickets, Bookings: sum.Bookings + p.Bookings, Revenue: sum.Revenue + p.Revenue}
		points[i] = sum
	}

	// A sample holds until the next one. Each point shows the peak in its step.
	for i, sample := range c.line {
		until := last
		if i+1 < len(c.line) {
			until = max(sample.At, c.line[i+1].At-1)
		}
		if until < first-step {
			continue
		}
		for n := pointAfter(sample.At); n <= pointAfter(until); n++ {
			points[n].Line = peakOf(points[n].Line, &sample.Line)
		}
	}
	return points, int(step)
}

// peakOf returns the higher of each figure. soFar may be nil.
func peakOf(soFar, sample *onsale.Line) *onsale.Line {
	soFar = cmp.Or(soFar, sample)
	return &onsale.Line{
		Waiting:        max(soFar.Waiting, sample.Waiting),
		Inside:         max(soFar.Inside, sample.Inside),
		AdmittedMinute: max(soFar.AdmittedMinute, sample.AdmittedMinute),
	}
}
