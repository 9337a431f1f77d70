package api

import (
	"bytes"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/response"
)

func TestFeedIsEncodedAsTheEngineDoes(t *testing.T) {
	page := engine.FeedPage{Next: "next", More: true, Incomplete: true, Items: []engine.FeedItem{
		{ID: "1", Type: "booking.created", At: time.Unix(1e9, 5e6), EventID: "e", Booking: engine.Booking{BookingID: "b", HolderID: "<Zoë>\u2028"}},
		{ID: "2", Type: "event.changed", EventID: "e", News: &engine.Event{EventID: "e"}},
	}}
	want, _ := response.Marshal(page)
	if got, err := encodeFeed(&page, response.TypeJSON); err != nil || !bytes.Equal(got, want) {
		t.Errorf("got %s (%v), want %s", got, err, want)
	}
}
