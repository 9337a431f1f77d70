package settings

import (
	"cmp"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
)

func (s *Settings) IsStock() bool { return s.StockID != "" }

// TakesPlace is false for a stock, and for a standalone waiting room, whose date only names it.
func (s *Settings) TakesPlace() bool { return !s.IsStock() && !s.IsStandalone() }

func (s *Settings) NeedTickets(field string) error {
	if s.IsStock() {
		return input.Invalid(field, "is of the stock %s, which has no tickets", s.StockID)
	}
	return nil
}

// IsStockID tells a stock's id, VENUE or VENUE:NAME, from that of an event with a date. Both begin with the venue, so scopes and
// quotas need no look-up.
func IsStockID(id string) bool {
	_, name, hasName := strings.Cut(id, ":")
	return !hasName || name == "" || name[0] < '0' || name[0] > '9'
}

func CheckStockID(id string) error {
	venue, name, hasName := strings.Cut(id, ":")
	if err := input.CheckID("stock_id", venue); err != nil || !hasName {
		return err
	}
	if !chart.IsID(name) || !isLetter(name[0]) {
		return input.Invalid("stock_id", "%q is not VENUE or VENUE:NAME, where NAME is a letter followed by up to 63 of A-Z a-z 0-9 . _ -", id)
	}
	return nil
}

func isLetter(c byte) bool { return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' }

func (s *Settings) fillStock() error {
	if err := CheckStockID(s.StockID); err != nil {
		return err
	}
	venue, _, _ := strings.Cut(s.StockID, ":")
	s.VenueID = cmp.Or(s.VenueID, venue)
	if s.VenueID != venue {
		return input.Invalid("venue_id", "must begin the stock's id, as in %s:%s", s.VenueID, venue)
	}
	if err := localtime.CheckZone(s.Timezone); err != nil {
		return input.Invalid("timezone", "%v", err)
	}

	s.MailTo = cmp.Or(s.MailTo, eventspec.MailToNobody)
	s.Resale = cmp.Or(s.Resale, eventspec.ResaleOff)
	for _, f := range []struct {
		name  string
		given bool
	}{
		{"event_date", s.EventDate != ""}, {"show_time", s.ShowTime != ""}, {"space", s.Space != ""}, {"id_suffix", s.IDSuffix != 0},
		{"chart_id", s.ChartID != ""}, {"series", s.Series != ""}, {"offsale_before_seconds", s.OffsaleBeforeSeconds != nil}, {"cancel_on_dispute", s.CancelOnDispute != ""},
		{"mail_to", s.MailTo != eventspec.MailToNobody}, {"resale", s.Resale != eventspec.ResaleOff}, {"waiting_room.standalone", s.IsStandalone()},
	} {
		if f.given {
			return input.Invalid(f.name, "is not possible for a stock, which has no date, chart or tickets")
		}
	}
	return nil
}
