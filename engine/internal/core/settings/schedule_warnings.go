package settings

import (
	"fmt"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/localtime"
)

// An end of sale outside these bounds is probably mistyped.
const (
	earliestOffsale = 7 * 24 * time.Hour // before the event starts
	latestOffsale   = 6 * time.Hour      // after its day, for parties and hotels
)

type Schedule struct {
	*Settings
	Offsale int64 // unix ms; 0: the sale has no end
}

func (s Schedule) saleOver(now time.Time) bool { return s.Offsale != 0 && s.Offsale <= now.UnixMilli() }

// Warnings lists dates that are valid but probably not meant, as far as a change affects them. old is the zero value for a new event.
func (s Schedule) Warnings(old Schedule, now time.Time) (all []chart.Problem) {
	if !s.TakesPlace() {
		return nil
	}
	warn := func(field, problem string) {
		if problem != "" {
			all = append(all, chart.Problem{Where: field, Problem: problem})
		}
	}
	moved := old.Settings == nil || s.MovedFrom(old.Settings)
	if moved {
		warn("event_date", s.dateWarning(now))
		warn("show_time", s.showTimeWarning())
	}
	if moved || s.Onsale() != old.Onsale() {
		warn("onsale_at", s.onsaleWarning(old, now))
	}
	for _, p := range s.StoredPresales() {
		changed := old.Settings == nil || s.Onsale() != old.Onsale() || s.Presales[p.Channel] != old.Presales[p.Channel]
		if tooLate := p.From >= s.Onsale(); tooLate && changed {
			warn("channels."+p.Channel+".presale", fmt.Sprintf("begins %s, which is not before the general sale: for a presale, set a later onsale_at", s.Format(time.UnixMilli(p.From))))
		}
	}
	if moved || s.Offsale != old.Offsale {
		field := "offsale_at"
		if s.OffsaleBeforeSeconds != nil {
			field = "offsale_before_seconds"
		}
		warn(field, s.offsaleWarning(old, now))
	}
	return all
}

func (s Schedule) dateWarning(now time.Time) string {
	switch {
	case now.Before(s.missedAt()), s.Offsale == 0: // the leader is about to end a past event that has no end
		return ""
	case s.saleOver(now):
		return s.When() + " has passed, and the sale is over"
	}
	return s.When() + " has passed, and seats can still be sold until " + s.Format(time.UnixMilli(s.Offsale))
}

func (s Schedule) showTimeWarning() string {
	found, _ := s.starts()
	if len(found) < 2 {
		return ""
	}
	return fmt.Sprintf("%s occurs twice in %s because clocks go back: the event starts the first time, %s", s.ShowTime, s.Timezone, localtime.Format(found[0]))
}

func (s Schedule) onsaleWarning(old Schedule, now time.Time) string {
	if s.OnsaleAt == nil {
		return ""
	}

	// If the beginning is unchanged, the event has moved, and the organizer may have forgotten to move the beginning too.
	if s.OnsaleAt.Before(s.missedAt()) {
		unchanged := old.Settings != nil && s.Onsale() == old.Onsale()
		if unchanged && s.Onsale() > now.UnixMilli() {
			return "the sale still begins " + s.Relative(*s.OnsaleAt)
		}
		return ""
	}

	return fmt.Sprintf("the sale begins %s, which is too late for the event on %s", s.Format(*s.OnsaleAt), s.When())
}

func (s Schedule) offsaleWarning(old Schedule, now time.Time) string {
	isFixed := s.OffsaleAt != nil // otherwise the end of the sale follows from the event's date
	if !isFixed && s.reopensByMoving(old, now) {
		return "the sale had ended, and opens again because its end moves with the date: set an end of sale to keep it closed"
	}

	end, chosen := s.ChosenOffsale()
	if !chosen {
		return ""
	}
	verb := "ends"
	if s.saleOver(now) {
		verb = "ended"
	}
	ends := "the sale " + verb + " " + s.Relative(end)
	switch {
	case !isFixed && s.saleOver(now) && now.Before(s.missedAt()):
		return ends
	case !isFixed:
		// A relative end is not mistyped as easily as a date, and a warning would be repeated for each event that uses it.
		return ""
	case old.Settings != nil && s.Offsale == old.Offsale:
		return ends + ": an end that was set does not move with the event"
	case end.Before(s.StartsAt.Add(-earliestOffsale)), end.After(s.EndOfDay().Add(latestOffsale)):
		return ends
	}
	return ""
}

func (s Schedule) reopensByMoving(old Schedule, now time.Time) bool {
	if old.Settings == nil {
		return false
	}
	return s.MovedFrom(old.Settings) && old.saleOver(now) && !s.saleOver(now)
}

func (s *Settings) Relative(t time.Time) string {
	return fmt.Sprintf("%s, %s the event on %s", s.Format(t), distance(t, s.StartsAt), s.When())
}

// distance returns a phrase such as "31 days before the start of".
func distance(t, start time.Time) string {
	minutes := (t.Unix() - start.Unix()) / 60 // a Duration ends at 292 years
	side := "after"
	if minutes < 0 {
		minutes = -minutes
		side = "before"
	}
	var span string
	switch {
	case minutes == 0:
		return "at the start of"
	case minutes == 1:
		span = "a minute"
	case minutes < 2*60:
		span = fmt.Sprint(minutes, " minutes")
	case minutes < 48*60:
		span = fmt.Sprint((minutes+30)/60, " hours")
	default:
		span = fmt.Sprint((minutes+12*60)/(24*60), " days")
	}
	return span + " " + side + " the start of"
}

// HoldWarnings warns of a hold that outlasts the event. Times are in Unix milliseconds.
func (s *Settings) HoldWarnings(eventID string, now, expires int64) []chart.Problem {
	if !s.Outlasts(now)(expires) {
		return nil
	}
	return []chart.Problem{{Where: "ttl_seconds", Problem: fmt.Sprintf(
		"the hold lasts until %s, but %s takes place on %s: if it is not paid, its seats stay empty", s.Format(time.UnixMilli(expires)), eventID, s.When())}}
}
