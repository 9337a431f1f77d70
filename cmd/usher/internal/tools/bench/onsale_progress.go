package bench

import (
	"fmt"
	"time"

	"github.com/usherhq/usher/internal/serving"
)

// This file prints the progress of usher bench onsale, a simulated sale that runs once with a waiting room and once without. now is
// in milliseconds of the simulated clock since the opening.

// progressEvery is how often progress is printed, in real time. A sale takes minutes at any scale.
const progressEvery = 15 * time.Second

// printProgress prints a line of progress if it is time for one.
func (s *onsale) printProgress(now int64) {
	if time.Since(s.progressAt) < progressEvery {
		return
	}
	s.progressAt = time.Now()
	sold := 0
	for _, n := range s.Sold {
		sold += n
	}
	seatsPerNight := len(s.heldUntil[0])
	fmt.Fprintf(s.progress, "%s, %s: %d of %d seats sold, %s\n", s.name(), sinceOpening(now), sold, onsaleNights*seatsPerNight, s.crowdNow())
}

// name says which of the two sales this is.
func (s *onsale) name() string {
	if s.line == nil {
		return "without the waiting room"
	}
	return "with the waiting room"
}

// sinceOpening formats a time for people, to the second.
func sinceOpening(ms int64) string {
	d := (time.Duration(ms) * time.Millisecond).Truncate(time.Second)
	if d < 0 {
		return fmt.Sprintf("%v before the opening", -d)
	}
	return fmt.Sprintf("%v after the opening", d)
}

// crowdNow describes the crowd: how many people wait and are in the shop or, without a waiting room, how many came.
func (s *onsale) crowdNow() string {
	text := fmt.Sprintf("%d people came", s.People)
	if s.line != nil {
		_ = s.line.Inspect(func(v serving.LineDetails) { // fails only if the engine has halted, which the next step reports
			lobby, line := v.Crowd()
			text = fmt.Sprintf("%d people wait, %d inside", lobby+line, v.Inside())
		})
	}
	return text
}
