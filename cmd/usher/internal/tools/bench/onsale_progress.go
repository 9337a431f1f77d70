package bench

import (
	"fmt"
	"time"

	"github.com/usherhq/usher/internal/serving"
)

// progressEvery is in real time.
const progressEvery = 15 * time.Second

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

func (s *onsale) name() string {
	if s.line == nil {
		return "without the waiting room"
	}
	return "with the waiting room"
}

func sinceOpening(ms int64) string {
	d := (time.Duration(ms) * time.Millisecond).Truncate(time.Second)
	if d < 0 {
		return fmt.Sprintf("%v before the opening", -d)
	}
	return fmt.Sprintf("%v after the opening", d)
}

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
