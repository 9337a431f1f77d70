package bench

import (
	"fmt"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/pricing"
)

const (
	// ChildTicket is the ticket type of one seat of each real claim.
	ChildTicket = "child"
	// AdmissionTime is how long an admitted buyer has for the first claim: the longest that a waiting room allows.
	AdmissionTime = 300 * time.Second

	StadiumRow     = 30 // seats; even, so that pairs leave no orphan
	stadiumSection = 50 // rows
)

// RealSpec returns the settings of a real on-sale: a waiting room, prices, a fee, a ticket type, a per-holder limit and the
// orphan rule.
func RealSpec(c *chart.Chart) engine.EventSpec {
	full, reduced := map[string]engine.Money{}, map[string]engine.Money{}
	for _, category := range c.Categories {
		full[category.Name], reduced[category.Name] = inEuros(8000), inEuros(4000)
	}
	spec := engine.EventSpec{
		Prices: full, Limits: &engine.Limits{PerHolder: 6}, Orphans: engine.OrphansAvoid, HoldSeconds: int(HoldTTL.Seconds()),
		WaitingRoom: &engine.WaitingRoom{
			Scope: "event", MaxActive: 10_000_000, NewPerMinute: 10_000_000, FirstUseSeconds: int(AdmissionTime.Seconds()), SessionSeconds: int(HoldTTL.Seconds()),
		},
	}
	spec.Fees = map[string]pricing.Fee{"service": {Per: pricing.PerTicket, Amount: new(inEuros(250))}}
	spec.TicketTypes = map[string]map[string]engine.Money{ChildTicket: reduced}
	return spec
}

// Stadium returns a chart with coordinates and one category. Its sections stand in lines of ten.
func Stadium(seats int) *chart.Chart {
	c := &chart.Chart{Name: "Stadium", Categories: []chart.Category{{Name: "seat"}}}
	for i := range seats {
		s, r, n := i/(StadiumRow*stadiumSection), i/StadiumRow%stadiumSection, i%StadiumRow
		if r == 0 && n == 0 {
			c.Sections = append(c.Sections, chart.Section{Name: fmt.Sprint("s", s)})
		}
		section := &c.Sections[s]
		if n == 0 {
			section.Rows = append(section.Rows, chart.Row{Name: fmt.Sprint(r + 1)})
		}
		section.Rows[r].Seats = append(section.Rows[r].Seats, chart.Seat{
			SeatID: fmt.Sprintf("s%d-%d-%d", s, r+1, n+1), Number: fmt.Sprint(n + 1), Category: "seat",
			X: new(float64(s%10*(StadiumRow+4) + n)), Y: new(float64(s/10*(stadiumSection+4) + r)),
		})
	}
	return c
}

// inEuros returns an amount in the currency of the benchmark's prices.
func inEuros(cents int64) engine.Money { return engine.Money{Amount: cents, Currency: "EUR"} }

// RealClaim returns the body of a request for a pair of seats at an event with a [RealSpec].
func RealClaim(eventID, holder, seat, neighbor string) string {
	return fmt.Sprintf(`{"event_id":"%s","seats":[{"seat_id":"%s","ticket_type":"%s"},{"seat_id":"%s"}],"holder_id":"%s","ttl_seconds":%d}`,
		eventID, seat, ChildTicket, neighbor, holder, int(HoldTTL.Seconds()))
}

// BuyerToken signs a token for one holder and one event, as a shop's backend does. It outlasts any run.
func BuyerToken(shop *access.Created, holder, eventID string) (string, error) {
	now := time.Now()
	token := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{
		"sub": holder, "events": []string{eventID}, "iat": now.Unix(), "exp": now.Add(12 * time.Hour).Unix(),
	})
	token.Header["kid"] = shop.KeyID
	return token.SignedString([]byte(shop.SigningKey))
}
