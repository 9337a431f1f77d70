//go:build slow

package payments

import (
	"net/url"

	"github.com/usherhq/usher/proptest/process"
)

// shop copies the feed into a database of its own, which has the last change of each booking by its id.
type shop struct {
	after string
	db    map[string]change
	pages int
}

type change struct {
	ID   string  `json:"id"`
	Type string  `json:"type"`
	Data booking `json:"data"`
}

// cash is an amount in minor units.
type cash struct {
	Amount   int64  `json:"amount"`
	Currency string `json:"currency"`
}

// booking is a booking as the API returns it.
type booking struct {
	BookingID     string   `json:"booking_id"`
	HoldID        string   `json:"hold_id"`
	EventID       string   `json:"event_id"`
	SeatIDs       []string `json:"seat_ids"`
	HolderID      string   `json:"holder_id"`
	PaymentID     string   `json:"payment_id"`
	PaymentStatus string   `json:"payment_status"`
	Amount        *cash    `json:"amount"`
	Refunded      *cash    `json:"refunded"`
	Status        string   `json:"status"`
}

// kept returns the money that the shop has kept, in minor units.
func (b *booking) kept() int64 {
	n := int64(0)
	if b.Amount != nil {
		n = b.Amount.Amount
	}
	if b.Refunded != nil {
		n -= b.Refunded.Amount
	}
	return n
}

func newFeedShop() *shop { return &shop{db: map[string]change{}} }

// follow reads all changes that the feed has at this moment.
func (s *shop) follow(n *process.Node) error {
	for {
		q := url.Values{"limit": {"500"}}
		if s.after != "" {
			q.Set("after", s.after)
		}
		var page struct {
			Items []change `json:"items"`
			Next  string   `json:"next"`
			More  bool     `json:"more"`
		}
		if err := n.Public().Read("/v1/feed?"+q.Encode(), &page); err != nil {
			return err
		}
		for _, it := range page.Items {
			s.db[it.Data.BookingID] = it
		}
		s.after = page.Next
		s.pages++
		if !page.More {
			return nil
		}
	}
}
