//go:build slow

package engine_test

import (
	"testing"

	"github.com/usherhq/usher/engine"
)

// TestFeedReadToItsEnd: a reader that goes on until More is false gets every booking made before, even one whose payment
// is captured meanwhile.
func TestFeedReadToItsEnd(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 1})
	s := newShop(t, e)
	for range 1000 {
		b := bookFor(t, e, "ada", id, "A-1")
		s.readAll(1)
		if s.has[b.BookingID].BookingID == "" {
			t.Fatalf("the feed was read to its end, without %s", b.BookingID)
		}
		must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID}))(t)
	}
}
