package request

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/internal/jsonread"
)

// MaxUses bounds both a voucher's uses and its tickets.
const MaxUses = 10_000

func readPriceSettings(body *Fields) engine.PriceSettings {
	return engine.PriceSettings{
		TicketTypes:    named(body, "ticket_types", Prices),
		ChannelPrices:  named(body, "channel_prices", readChannelPrices),
		SeatPrices:     named(body, "seat_prices", readSeatPrice),
		Fees:           named(body, "fees", readFee),
		Taxes:          named(body, "taxes", readTax),
		Vouchers:       named(body, "vouchers", Voucher),
		TicketRules:    named(body, "ticket_rules", readTicketRule),
		ReservedTypes:  named(body, "reserved_types", readReservedType),
		TicketTypeInfo: named(body, "ticket_type_info", readTicketTypeInfo),
	}
}

// named reads an optional object whose field names the sender chooses. It returns nil if the object is absent.
func named[T any](body *Fields, name string, read func(*Fields) T) map[string]T {
	if !body.Has(name) {
		return nil
	}
	all := map[string]T{}
	fields := body.Object(name)
	for _, key := range fields.Names() {
		value := fields.Object(key)
		all[key] = read(value)
		_ = value.Done()
	}
	return all
}

func Package(body *Fields) engine.PackageSpec {
	body.AtMost("event_ids", engine.MaxItems)
	return engine.PackageSpec{
		DisplayName: body.TextOrEmpty("display_name"), EventIDs: body.Texts("event_ids"),
		Prices: Prices(body.Object("prices")), TicketTypes: named(body, "ticket_types", Prices),
	}
}

func Money(body *Fields) engine.Money {
	return engine.Money{Amount: body.Integer("amount", 0, MaxExact), Currency: body.Text("currency")}
}

func readChannelPrices(body *Fields) engine.ChannelPrices {
	return engine.ChannelPrices{Prices: named(body, "prices", Money), TicketTypes: named(body, "ticket_types", Prices)}
}

func readSeatPrice(body *Fields) engine.SeatPrice {
	return engine.SeatPrice{Money: Money(body), TicketTypes: named(body, "ticket_types", Money)}
}

func readFee(body *Fields) engine.Fee {
	fee := engine.Fee{Per: Choice(body, "per", engine.PerTicket, engine.PerBooking), DisplayName: body.OptionalText("display_name")}
	if fee.Per == "" {
		body.Refuse("per", "is missing: ticket or booking")
	}
	fee.Amount, fee.Percent = readAmountOrPercent(body)
	fee.Only = Choice(body, "only", pricing.Online, pricing.Counter)
	fee.SkipFree = body.Flag("skip_free", false)
	fee.Taxes = readOwnTaxes(body)
	return fee
}

func readTax(body *Fields) (rate tax.Rate) {
	readPercent(body, &rate.Percent, "is missing")
	rate.Included = body.Flag("included", false)
	rate.RoundTax = body.Flag("round_tax", false)
	return rate
}

// readOwnTaxes returns nil if the event's taxes apply.
func readOwnTaxes(body *Fields) *tax.Rates {
	if rates := tax.Rates(named(body, "taxes", readTax)); rates != nil {
		return &rates
	}
	return nil
}

func Voucher(body *Fields) engine.Voucher {
	v := engine.Voucher{
		Uses:          int(body.OptionalInteger("uses", 1, MaxUses)),
		ValidUntil:    body.OptionalText("valid_until"),
		Tickets:       int(body.OptionalInteger("tickets", 1, MaxUses)),
		TicketsPerUse: int(body.OptionalInteger("tickets_per_use", 1, engine.MaxSeatsPerHold)),
		Scope:         Choice[string](body, "scope", engine.ScopeEvent, engine.ScopeSeries),
	}
	v.Amount, v.Percent = readAmountOrPercent(body)
	return v
}

func readAmountOrPercent(body *Fields) (*engine.Money, engine.Percent) {
	if body.Has("amount") {
		body.Forbid("cannot be used with amount", "percent")
		amount := body.Object("amount")
		m := Money(amount)
		_ = amount.Done()
		return &m, 0
	}
	var p engine.Percent
	readPercent(body, &p, "is missing, and so is amount: one of them is required")
	return nil, p
}

// readPercent reads "percent" exactly, without floating point.
func readPercent(body *Fields, to json.Unmarshaler, ifMissing string) {
	switch raw := body.Any("percent"); {
	case raw == nil:
		body.Refuse("percent", ifMissing)
	case !beginsNumber(raw[0]):
		body.Refuse("percent", "must be a number, not "+jsonread.Kind(raw[0]))
	case bytes.ContainsAny(raw, "eE"):
		body.Refuse("percent", "must be written without an exponent")
	default:
		if err := to.UnmarshalJSON(raw); err != nil {
			body.Refuse("percent", err.Error())
		}
	}
}

func readTicketRule(body *Fields) engine.TicketRule {
	rule := engine.TicketRule{PerNeeded: int(body.OptionalInteger("per_needed", 1, engine.MaxSeatsPerHold))}
	if body.Has("needs") {
		rule.Needs = body.Texts("needs")
	}
	return rule
}

func readTicketTypeInfo(body *Fields) engine.TicketTypeInfo {
	return engine.TicketTypeInfo{
		DisplayName: body.OptionalText("display_name"), Taxes: readOwnTaxes(body), From: body.OptionalText("from"), Until: body.OptionalText("until"),
		Tickets: int(body.OptionalInteger("tickets", 1, engine.MaxTypeTickets)), Preselect: body.Flag("preselect", false),
	}
}

func readReservedType(body *Fields) (r engine.ReservedType) {
	if body.Has("channels") {
		r.Channels = body.Texts("channels")
	}
	return r
}

func readSeats(body *Fields, item *engine.ItemRequest) {
	seats := Objects(body, "seats", readSeat)
	item.SeatIDs = make([]string, len(seats))
	for i := range seats {
		item.SeatIDs[i] = seats[i].SeatID
	}
	seats = slices.DeleteFunc(seats, func(s engine.TicketRequest) bool { return s.Type == "" })
	if len(seats) > 0 {
		item.Tickets = seats
	}
}

func readSeat(seat *Fields) engine.TicketRequest {
	return engine.TicketRequest{SeatID: seat.Text("seat_id"), Type: seat.OptionalText("ticket_type")}
}

func OfferTickets(body *Fields) engine.OfferTickets {
	return engine.OfferTickets{Voucher: body.OptionalText("voucher"), Types: readTypeCounts(body)}
}

func readTypeCounts(body *Fields) (counts map[string]int) {
	for _, one := range readTicketTypes(body, "") {
		if counts == nil {
			counts = make(map[string]int)
		}
		counts[one.Type] += one.Count
	}
	return counts
}

// readTicketTypes reads the number of places of each ticket type. areaID is empty for the best seats, or for the request as a whole.
func readTicketTypes(body *Fields, areaID string) (tickets []engine.TicketRequest) {
	if !body.Has("ticket_types") {
		return nil
	}
	types := body.Object("ticket_types")
	for _, name := range types.Names() {
		if n := int(types.Integer(name, 0, engine.MaxSeatsPerHold)); n > 0 {
			tickets = append(tickets, engine.TicketRequest{Type: strings.TrimSpace(name), AreaID: areaID, Count: n})
		}
	}
	return tickets
}

// AreaByType reads an area's ticket types. A last entry without a type covers the remaining places.
func AreaByType(body *Fields, a engine.AreaRequest) []engine.TicketRequest {
	tickets := readTicketTypes(body, a.AreaID)
	rest := a.Quantity
	for _, t := range tickets {
		rest -= t.Count
	}
	if rest < 0 {
		body.Refuse("ticket_types", "has more tickets than quantity")
	} else if rest > 0 {
		tickets = append(tickets, engine.TicketRequest{AreaID: a.AreaID, Count: rest})
	}
	return tickets
}
