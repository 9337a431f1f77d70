package client

import (
	"encoding/json"
	"strings"
	"time"
)

// Change is an item of the feed, or what a webhook tells. One of Booking, Event and Offer is set, as it stands now. News of a kind
// that this package does not know has none of them.
type Change struct {
	ID        string          `json:"id"`   // the same in the feed and in a webhook, and each time the change is told
	Type      string          `json:"type"` // what changed last, such as "booking.captured"
	Timestamp time.Time       `json:"timestamp"`
	Data      json.RawMessage `json:"data"` // as it came

	Booking *Booking       `json:"-"` // for the types "booking.…"
	Event   *Event         `json:"-"` // for the types "event.…"
	Offer   *WaitlistEntry `json:"-"` // for "waitlist.offered"
}

func (c *Change) UnmarshalJSON(text []byte) error {
	type fields Change // without this method
	*c = Change{}
	if err := json.Unmarshal(text, (*fields)(c)); err != nil {
		return err
	}
	switch {
	case strings.HasPrefix(c.Type, "booking."):
		return json.Unmarshal(c.Data, &c.Booking)
	case strings.HasPrefix(c.Type, "event."):
		return json.Unmarshal(c.Data, &c.Event)
	case c.Type == "waitlist.offered":
		return json.Unmarshal(c.Data, &c.Offer)
	}
	return nil
}
