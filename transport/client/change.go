package client

import (
	"encoding/json"
	"strings"
	"time"
)

// Change is a feed item or a webhook payload. One of Booking, Event, Offer, Admission and Stock is set, to its current state. None is set
// for a notification type that this package does not know.
type Change struct {
	ID        string          `json:"id"`   // the same in the feed and in webhooks, and for every delivery of the change
	Type      string          `json:"type"` // the type of the latest change, such as "booking.captured"
	Timestamp time.Time       `json:"timestamp"`
	Data      json.RawMessage `json:"data"` // as received

	Booking   *Booking        `json:"-"` // for the types "booking.…"
	Event     *Event          `json:"-"` // for the types "event.…"
	Offer     *WaitlistEntry  `json:"-"` // for "waitlist.offered"
	Admission *QueueAdmission `json:"-"` // for "queue.admitted"
	Stock     *StockLevels    `json:"-"` // for "stock.changed"
}

func (c *Change) UnmarshalJSON(text []byte) error {
	type fields Change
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
	case c.Type == "queue.admitted":
		return json.Unmarshal(c.Data, &c.Admission)
	case c.Type == "stock.changed":
		return json.Unmarshal(c.Data, &c.Stock)
	}
	return nil
}
