package engine

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Settings of an event's prices; see the fields of EventSpec.
type (
	// ChannelPrices are the prices of a channel's seats. What they leave open is as for all other seats.
	ChannelPrices = pricing.ChannelPrices
	// SeatPrice is the price of a single seat, in place of that of its category.
	SeatPrice = pricing.SeatPrice
	// Fee is charged besides the prices: an Amount, or a Percent of what the places cost after the discount.
	Fee = pricing.Fee
	// Voucher makes the places of one hold cheaper, together by an Amount or by a Percent.
	Voucher = pricing.Voucher
	// TicketRule says that tickets of one type are only sold together with others.
	TicketRule = pricing.TicketRule
	// Percent is a percentage in hundredths: 1250 is 12.5 %.
	Percent = pricing.Percent
)

// The values of Fee.Per.
const (
	PerTicket  = pricing.PerTicket  // for each place; given back with it
	PerBooking = pricing.PerBooking // once; given back with the last place
)

// The parts of a hold's amount.
type (
	// Price says how an amount is made up: the prices of all Places and the Fees, less the Discounts.
	Price = pricing.Price
	// PlacePrice is the price of one place, before fees and discount.
	PlacePrice = pricing.PlacePrice
	// FeePrice is what a fee comes to.
	FeePrice = pricing.FeePrice
	// Discount is what a voucher takes off.
	Discount = pricing.Discount
)

// PriceSettings are the settings of an event's prices besides EventSpec.Prices, which are the prices by category. All of an
// event's prices are in one currency.
type PriceSettings struct {
	// TicketTypes has prices by ticket type, such as child, and then by category. A category without a price there costs what
	// Prices says.
	TicketTypes map[string]map[string]Money `json:"ticket_types,omitempty"`
	// ChannelPrices are by the name of the channel that a seat is kept for.
	ChannelPrices map[string]ChannelPrices `json:"channel_prices,omitempty"`
	// SeatPrices are by seat id.
	SeatPrices map[string]SeatPrice `json:"seat_prices,omitempty"`
	// Fees are by name. Each is in the price of a hold under this name.
	Fees map[string]Fee `json:"fees,omitempty"`
	// Vouchers are by code, in capital letters. Buyers may type it in any way.
	Vouchers map[string]Voucher `json:"vouchers,omitempty"`
	// TicketRules say which ticket types are only sold together with others.
	TicketRules map[string]TicketRule `json:"ticket_rules,omitempty"`
}

// isEmpty reports whether only Prices decide what places cost.
func (p *PriceSettings) isEmpty() bool {
	return len(p.TicketTypes)+len(p.ChannelPrices)+len(p.SeatPrices)+len(p.Fees)+len(p.Vouchers)+len(p.TicketRules) == 0
}

// clone returns a copy whose maps the caller may change, but not what is in them.
func (p *PriceSettings) clone() PriceSettings {
	return PriceSettings{
		maps.Clone(p.TicketTypes), maps.Clone(p.ChannelPrices), maps.Clone(p.SeatPrices), maps.Clone(p.Fees), maps.Clone(p.Vouchers),
		maps.Clone(p.TicketRules),
	}
}

// pricing returns the settings that decide what places cost.
func (s *EventSpec) pricing() *pricing.Settings {
	return &pricing.Settings{
		Prices: s.Prices, TicketTypes: s.TicketTypes, ChannelPrices: s.ChannelPrices, SeatPrices: s.SeatPrices, Fees: s.Fees,
		Vouchers: s.Vouchers, TicketRules: s.TicketRules,
	}
}

// samePrices reports whether the same seats cost the same with both settings.
func (s *settings) samePrices(t *settings) bool {
	if s.isEmpty() && t.isEmpty() {
		return maps.Equal(s.Prices, t.Prices)
	}
	a, errA := json.Marshal(s.pricing())
	b, errB := json.Marshal(t.pricing())
	return errors.Join(errA, errB) == nil && string(a) == string(b)
}

// fitPrices refuses prices that do not fit the chart, and prices in different currencies. It stores the codes of vouchers in
// their usual form.
func (s *EventSpec) fitPrices(c *chart.Index) error {
	if len(s.Vouchers) > 0 {
		vouchers := make(map[string]Voucher, len(s.Vouchers))
		for _, code := range sortedKeys(s.Vouchers) {
			if _, twice := vouchers[pricing.Code(code)]; twice {
				return &InvalidError{"vouchers." + code, "is there twice: case does not count"}
			}
			vouchers[pricing.Code(code)] = s.Vouchers[code]
		}
		s.Vouchers = vouchers
	}
	venue := pricing.Venue{HasSeat: func(id string) bool { _, ok := c.Find(id); return ok }}
	for _, cat := range c.Chart().Categories {
		venue.Categories = append(venue.Categories, cat.Name)
	}
	err := s.pricing().Check(&venue)
	var bad *pricing.Problem
	if errors.As(err, &bad) {
		return &InvalidError{bad.Field, bad.What}
	}
	return err
}

// priceList has the prices of an event with one version of its settings.
type priceList struct {
	*pricing.List
	chart    *chart.Index // by number
	currency string       // empty: nothing costs anything
	// billed means that all claims of the event carry terms, because the price of a place depends on more than the place.
	billed bool
	seats  []int64 // prices by seat, in minor units, of claims without terms; nil if nothing costs anything, or if billed
}

func newPriceList(s *settings, c *chart.Index) *priceList {
	p := &priceList{List: s.pricing().List(), chart: c}
	p.currency, p.billed = p.Currency(), !p.OnlyByPlace()
	if p.currency == "" || p.billed {
		return p
	}
	p.seats = make([]int64, c.Len())
	for i := range p.seats {
		p.seats[i] = s.Prices[c.Category(uint32(i))].Amount
	}
	for id, price := range s.SeatPrices {
		if n, ok := c.Find(id); ok {
			p.seats[n] = price.Amount
		}
	}
	return p
}

// pastPrices has the price lists of earlier settings, as they are needed.
type pastPrices []atomic.Pointer[priceList]

// pricesAt returns the price list that a hold was made with.
func (ref *eventRef) pricesAt(hold uint32) (*priceList, error) {
	i, _ := slices.BinarySearchFunc(ref.past, hold, func(p boxoffice.PastSettings, hold uint32) int {
		return int(int64(p.LastHold) - int64(hold))
	})
	if i == len(ref.past) {
		return ref.list, nil
	}
	if p := ref.pastLists[i].Load(); p != nil {
		return p, nil
	}
	var past settings
	if err := json.Unmarshal(ref.past[i].Meta, &past); err != nil {
		return nil, fmt.Errorf("%w: earlier settings of event %s: %w", ErrDamaged, ref.id, err)
	}
	p := newPriceList(&past, ref.pastCharts[i])
	ref.pastLists[i].Store(p)
	return p, nil
}

// appendPlaces appends the places of a chart with these codes, which eachPlace has returned. It leaves their channels empty.
func appendPlaces(places []pricing.Place, x *chart.Index, codes []uint32) []pricing.Place {
	for _, code := range codes {
		if no, _, ok := inventory.SplitCode(code); ok {
			a := &x.Areas()[no]
			places = append(places, pricing.Place{AreaID: a.AreaID, Category: a.Category})
			continue
		}
		places = append(places, pricing.Place{SeatID: x.ID(code), Category: x.Category(code)})
	}
	return places
}

// assignTypes sets the ticket types of places whose codes in the log are codes: one for each place, in ascending order, with an
// ordinal as the quantity of an area's code. Types that are not for a certain place go to the last ones that have none: seats
// first. So do those for seats that the claim did not get, because it accepted others.
func assignTypes(places []pricing.Place, codes []uint32, types []boxoffice.TicketType) {
	rest := make([]boxoffice.TicketType, 0, 4)
	for _, t := range types {
		i, ok := slices.BinarySearch(codes, t.Seat)
		if t.OfSeat && ok {
			places[i].Type = t.Name
			continue
		}
		rest = append(rest, t)
	}
	for _, t := range rest {
		area, _, ofArea := inventory.SplitCode(t.Seat)
		left := t.Count
		for _, areas := range []bool{false, true} {
			for i := len(places) - 1; i >= 0 && left > 0; i-- {
				in, _, isPlace := inventory.SplitCode(codes[i])
				if places[i].Type == "" && isPlace == areas && (!t.OfSeat || !ofArea || isPlace && in == area) {
					places[i].Type = t.Name
					left--
				}
			}
		}
	}
}

// eachPlace returns one code for each place: an area's code of a quantity becomes that many, with ordinals from 1.
// Without areas it returns codes itself.
func eachPlace(codes []uint32) []uint32 {
	if len(seatsOf(codes)) == len(codes) {
		return codes
	}
	out := make([]uint32, 0, len(codes))
	for _, code := range codes {
		area, n, ok := inventory.SplitCode(code)
		if !ok {
			out = append(out, code)
			continue
		}
		for ordinal := uint32(1); ordinal <= n; ordinal++ {
			out = append(out, inventory.AreaCode(area, ordinal))
		}
	}
	return out
}

// sold is what places are sold for.
type sold struct {
	codes []uint32 // one for each place, as eachPlace returns them
	usual []int64  // like Bill.Paid, but without the voucher
	*pricing.Bill
}

// bill works out the price of a hold's seats. The Bill is nil if nothing costs anything.
func (ref *eventRef) bill(seats []uint32, terms *boxoffice.PriceTerms) (sold, error) {
	list, err := ref.pricesAt(terms.Hold)
	if err != nil {
		return sold{}, err
	}
	s := sold{codes: eachPlace(seats)}
	if list.currency == "" && len(terms.Types) == 0 {
		return s, nil
	}
	places := appendPlaces(make([]pricing.Place, 0, 6), list.chart, s.codes)
	for i, code := range s.codes {
		if _, kept := slices.BinarySearch(terms.Channel.Seats, code); kept {
			places[i].Channel = terms.Channel.Name
		}
	}
	assignTypes(places, s.codes, terms.Types)
	s.Bill = list.Price(places, terms.Voucher)
	if s.usual = s.Paid; terms.Voucher != "" {
		s.usual = list.Price(places, "").Paid
	}
	if list.chart != ref.chart { // seats may have got other ids since
		for i, code := range s.codes {
			if no, _, ok := inventory.SplitCode(code); ok {
				s.Places[i].AreaID = ref.chart.Areas()[no].AreaID
			} else {
				s.Places[i].SeatID = ref.chart.ID(code)
			}
		}
	}
	return s, nil
}

// readPrice calls read with the event as it is with the newest settings, and the box office of its group.
func (e *Engine) readPrice(ctx context.Context, ref *eventRef, read func(ref *eventRef, o *boxoffice.Office) error) error {
	for {
		var err error
		version := uint32(0)
		viewErr := e.replicas.Reader(ref.group).ViewOffice(func(o *boxoffice.Office) {
			if version = o.SettingsVersion(ref.no); version == ref.version {
				err = read(ref, o)
			}
		})
		if err = cmp.Or(viewErr, err); err != nil || version == ref.version {
			return err
		}
		if ref, err = e.catalogue.newer(ctx, ref); err != nil {
			return err
		}
	}
}

// holdPrice returns what a hold costs that has these seats in this event.
func (e *Engine) holdPrice(ctx context.Context, ref *eventRef, hold uint32, seats []uint32) (s sold, err error) {
	err = e.readPrice(ctx, ref, func(ref *eventRef, o *boxoffice.Office) (err error) {
		terms := o.PriceTerms(ref.no, hold)
		s, err = ref.bill(seats, &terms)
		return err
	})
	return s, err
}

// paidPlaces returns what was paid for each place of an event's booking that was not cancelled: its price and its fees, less
// its share of the discount. Fees per booking belong to no place, and what another system has taken does not count.
func (e *Engine) paidPlaces(ctx context.Context, ref *eventRef, booking uint32) (places []boxoffice.Place, err error) {
	err = e.readPrice(ctx, ref, func(ref *eventRef, o *boxoffice.Office) error {
		places, err = ref.paidPlaces(o, booking)
		return err
	})
	return places, err
}

func (ref *eventRef) paidPlaces(o *boxoffice.Office, booking uint32) ([]boxoffice.Place, error) {
	info, ok := o.Seats().Event(ref.no).BookingInfo(booking)
	if !ok {
		return nil, ErrUnknownBooking
	}
	if places, listed := o.Places(ref.no, booking); listed {
		return places, nil
	}
	terms := o.PriceTerms(ref.no, info.Hold)
	if terms.Seats == nil {
		terms.Seats = info.Seats
	}
	s, err := ref.bill(terms.Seats, &terms)
	if err != nil {
		return nil, err
	}
	left := eachPlace(info.Seats)
	places := make([]boxoffice.Place, 0, len(left))
	for _, code := range left {
		p := boxoffice.Place{Seat: code}
		if i, ok := slices.BinarySearch(s.codes, code); ok && s.Bill != nil {
			if p.Type = s.Places[i].TicketType; info.Money != inventory.MoneyElsewhere {
				p.Amount = s.Paid[i]
			}
			p.Off = s.usual[i] - p.Amount
		}
		places = append(places, p)
	}
	return places, nil
}

// refundFor returns what to give back for some places of a booking. codes are those of seats, and of quantities in areas, of
// which the last places are meant.
func refundFor(places []boxoffice.Place, codes []uint32) (amount int64) {
	for _, code := range codes {
		area, n, ofArea := inventory.SplitCode(code)
		for i := len(places) - 1; i >= 0; i-- {
			p := &places[i]
			in, _, isPlace := inventory.SplitCode(p.Seat)
			if p.Seat == code && !ofArea || ofArea && isPlace && in == area && n > 0 {
				amount += p.Amount
				n--
			}
		}
	}
	return amount
}
