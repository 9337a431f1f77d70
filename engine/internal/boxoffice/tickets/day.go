package tickets

import (
	"context"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
)

// CheckDay returns ErrForeign if a scan that names no event would use up a ticket for another day. A retry, recognized by
// keyHash, gets its first response however late it comes.
func CheckDay(ctx context.Context, ref *catalog.Event, at time.Time, keyHash [16]byte) error {
	if isDayOf(ref, at) || onlyEventInScope(ctx, ref) == ref.ID {
		return nil
	}
	return txn.Local(ctx, ref, func(v txn.View) error {
		if v.Office.HasCheckinWith(v.No, keyHash) {
			return nil
		}
		return Foreign(ref, " is on another day. To admit to it, name it as event_id")
	})
}

// CheckPostponed returns ErrForeign if an offline scan was for the former date of a postponed event. The postponement has undone
// the scans that it knew of, and a late one must not use the ticket up either.
func CheckPostponed(ref *catalog.Event, at time.Time) error {
	s := &ref.Settings
	beforeFirstDate := s.Local(at).Format(time.DateOnly) < ref.FirstDate()
	if beforeFirstDate || isDayOf(ref, at) || !at.Before(s.StartOfDay()) {
		return nil
	}
	return fmt.Errorf("%w: the scan is from before %s was postponed to %s", ErrForeign, ref.ID, s.When())
}

func onlyEventInScope(ctx context.Context, ref *catalog.Event) string {
	if caller := ref.Catalog.Identity(ctx); caller.Limited() && len(caller.Events) == 1 {
		return caller.Events[0]
	}
	return ""
}

// isDayOf reports whether a scan's time belongs to an event. The window around the show time may cross midnight.
func isDayOf(ref *catalog.Event, at time.Time) bool {
	s := &ref.Settings
	since := at.Sub(s.StartsAt)
	saleEnd, _ := s.ChosenOffsale()
	sellsToLateArrivals := s.OffsaleBeforeSeconds != nil && since >= 0 && at.Before(saleEnd)
	isSameDate := s.Local(at).Format(time.DateOnly) == s.EventDate
	isNearShowTime := s.ShowTime != "" && since > -3*time.Hour && since < 10*time.Hour
	return isSameDate || isNearShowTime || sellsToLateArrivals
}
