package settings

import (
	"cmp"
	"reflect"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/shard/inventory"
)

// fillPresales checks and stores the presales. A channel that gives none keeps its old one.
func (s *Settings) fillPresales(channels map[string]eventspec.Channel, old *Settings) error {
	for _, name := range input.SortedKeys(channels) {
		var p eventspec.Presale
		if given := channels[name].Presale; given != nil {
			p = *given
		} else if old != nil {
			p = old.Presales[name]
		}
		if p == (eventspec.Presale{}) {
			continue
		}
		if err := s.normalizePresale(&p); err != nil {
			return input.WithPath("channels."+name+".presale.", err)
		}
		if s.OnsaleAt == nil && opensSaleWithPresale(old, name) {
			return input.Invalid("onsale_at", "is required with the presale of %s: without it, the general sale begins at once", name)
		}
		if s.Presales == nil {
			s.Presales = make(map[string]eventspec.Presale)
		}
		s.Presales[name] = p
	}
	if len(s.Presales) > inventory.MaxPresales {
		return input.Invalid("channels", "%d have a presale, at most %d are allowed", len(s.Presales), inventory.MaxPresales)
	}
	return nil
}

// opensSaleWithPresale reports whether a channel's presale is new, at an event that the public has not been offered yet.
func opensSaleWithPresale(old *Settings, channel string) bool {
	if old == nil {
		return true
	}
	_, hadPresale := old.Presales[channel]
	return !hadPresale && (old.Unpublished || old.OnsaleAt != nil)
}

func (s *Settings) normalizePresale(p *eventspec.Presale) error {
	typed := *p
	err := cmp.Or(input.Required("from", p.From != ""), s.normalizeTime(&p.From, "from", startOfPeriod), s.normalizeTime(&p.Until, "until", endOfPeriod))
	if err == nil && p.Until != "" && storedTime(p.Until) <= storedTime(p.From) {
		return input.Refused(invalid.EndsTooEarly, "until", "%s is not after from, %s", typed.Until, typed.From)
	}
	return err
}

// StoredPresales returns the earliest presale first.
func (s *Settings) StoredPresales() (list []inventory.Presale) {
	for name, p := range s.Presales {
		list = append(list, inventory.Presale{Channel: name, From: storedTime(p.From), Until: storedTime(p.Until), AllSeats: p.AllSeats})
	}
	slices.SortFunc(list, func(a, b inventory.Presale) int {
		return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.Channel, b.Channel))
	})
	return list
}

// FirstPresale returns when the first presale begins, in Unix milliseconds, or 0 if none begins before the general sale.
func (s *Settings) FirstPresale() int64 {
	if all := s.StoredPresales(); len(all) > 0 && all[0].From < s.Onsale() {
		return all[0].From
	}
	return 0
}

// NextPresale returns the one of these channels with the earliest presale that is running or still to come before the general
// sale, or "".
func (s *Settings) NextPresale(channels []string, now int64) string {
	for _, p := range s.StoredPresales() {
		beforeGeneralSale := max(now, p.From) < s.Onsale()
		hasEnded := p.Until != 0 && now >= p.Until
		if beforeGeneralSale && !hasEnded && slices.Contains(channels, p.Channel) {
			return p.Channel
		}
	}
	return ""
}

// PresalePriceWarnings warns of a channel with its own prices and a presale of all seats, since the organizer may not expect the
// general prices for the other seats. It omits warnings that already applied to old, which may be nil.
func (s *Settings) PresalePriceWarnings(old *Settings, now time.Time) (all []chart.Problem) {
	for _, channel := range input.SortedKeys(s.Presales) {
		if s.skipsChannelPrices(channel, now) && !s.warnedOfPresaleBefore(old, channel, now) {
			all = append(all, chart.Problem{
				Where: "channel_prices." + channel,
				Problem: "the presale of " + channel + " sells the seats of the general sale at the general prices, since the channel's prices are only " +
					"for its own seats: for a presale price, reserve a ticket type for the channel",
			})
		}
	}
	return all
}

func (s *Settings) warnedOfPresaleBefore(old *Settings, channel string, now time.Time) bool {
	if old == nil || !old.skipsChannelPrices(channel, now) {
		return false
	}
	return reflect.DeepEqual(old.ChannelPrices[channel], s.ChannelPrices[channel])
}

func (s *Settings) skipsChannelPrices(channel string, now time.Time) bool {
	own := s.ChannelPrices[channel]
	priced := len(own.Prices) > 0
	for _, prices := range own.TicketTypes {
		priced = priced || len(prices) > 0
	}
	if !priced || !s.Presales[channel].AllSeats {
		return false
	}
	return s.NextPresale([]string{channel}, now.UnixMilli()) != ""
}
