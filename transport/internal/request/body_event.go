package request

import (
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
)

const (
	maxHoldSeconds = 3600
	maxPerHolder   = 1000       // seats
	MaxRoom        = 10_000_000 // buyers in a waiting room
	maxSession     = 86_400     // seconds
	maxFirstUse    = 604_800    // seconds
)

func EventSpec(body *Fields) engine.EventSpec {
	// A stock needs no venue, date or chart. The engine decides which it may have.
	readRequired := body.Text
	if body.Has("stock_id") {
		readRequired = body.TextOrEmpty
	}
	spec := engine.EventSpec{
		VenueID:     readRequired("venue_id"),
		EventDate:   readRequired("event_date"),
		ShowTime:    body.OptionalText("show_time"),
		Space:       body.OptionalText("space"),
		Timezone:    body.OptionalText("timezone"),
		ChartID:     readChartID(body),
		StockID:     body.OptionalText("stock_id"),
		Name:        body.TextOrEmpty("name"),
		IDSuffix:    int(body.OptionalInteger("id_suffix", 2, 99)),
		Unpublished: body.Flag("unpublished", false),
		Series:      body.OptionalText("series"),
		HoldSeconds: int(body.OptionalInteger("hold_seconds", 1, maxHoldSeconds)),
		Strategy:    Choice(body, "strategy", modes...),
		Orphans:     Choice(body, "orphans", orphanPolicies...),
	}
	spec.OnsaleAt, spec.OnsaleLocal = readSaleTime(body, "onsale_at", spec.Timezone)
	spec.OffsaleAt, spec.OffsaleLocal = readSaleTime(body, "offsale_at", spec.Timezone)
	if body.Has("offsale_before_seconds") {
		spec.OffsaleBeforeSeconds = new(int(body.Integer("offsale_before_seconds", engine.MinOffsaleBeforeSeconds, engine.MaxOffsaleBeforeSeconds)))
	}
	if body.Has("prices") {
		spec.Prices = Prices(body.Object("prices"))
	}
	spec.PriceSettings = readPriceSettings(body)
	spec.KeepAfterDecline = body.Flag("keep_after_decline", false)
	spec.PairCompanions = body.Flag("pair_companions", false)
	spec.CancelOnDispute = Choice(body, "cancel_on_dispute", payment.DisputeOpen, payment.DisputeLost)
	spec.Resale = Choice(body, "resale", engine.ResaleAlways, engine.ResaleWhenSoldOut, engine.ResaleOff)
	spec.GuestCheckout = body.Flag("guest_checkout", false)
	spec.ConfirmEmail = body.Flag("confirm_email", false)
	spec.MailTo = Choice(body, "mail_to", engine.MailToGuests, engine.MailToEveryone, engine.MailToNobody)
	if body.Has("checkout") {
		spec.Checkout = readCheckout(body.Object("checkout"))
	}
	if body.Has("limits") {
		spec.Limits = readLimits(body.Object("limits"))
	}

	spec.Channels = named(body, "channels", readChannel)
	if body.Has("waiting_room") {
		spec.WaitingRoom = readRoom(body.Object("waiting_room"))
	}
	return spec
}

// readSaleTime reads when a sale begins or ends. If the time has no offset and the request no zone, it returns the text instead, since
// only the engine knows the venue's zone.
func readSaleTime(body *Fields, name, timezone string) (at *time.Time, local string) {
	if timezone != "" {
		return body.TimeIn(name, timezone), ""
	}
	text := body.OptionalText(name)
	if _, err := time.Parse(time.RFC3339, text); err != nil {
		return nil, text
	}
	t, err := engine.ParseTime(text, "")
	if err != nil {
		body.Refuse(name, err.Error())
	}
	return &t, ""
}

// readChartID requires chart_id, except of a stock or an event with a waiting room, which may be standalone. For those the engine
// decides.
func readChartID(body *Fields) string {
	if body.Has("waiting_room") || body.Has("stock_id") {
		return body.TextOrEmpty("chart_id")
	}
	return body.Text("chart_id")
}

func readCheckout(body *Fields) *engine.Checkout {
	ask := func(name string) engine.Ask { return Choice(body, name, engine.Optional, engine.Required) }
	c := &engine.Checkout{Email: ask("email"), Name: ask("name"), TicketNames: ask("ticket_names"), TermsURL: body.OptionalText("terms_url")}
	_ = body.Done()
	return c
}

func readLimits(body *Fields) *engine.Limits {
	limits := &engine.Limits{
		PerHolder:      int(body.OptionalInteger("per_holder", 1, maxPerHolder)),
		MinPerClaim:    int(body.OptionalInteger("min_per_claim", 1, engine.MaxSeatsPerHold)),
		MaxPerClaim:    int(body.OptionalInteger("max_per_claim", 1, engine.MaxSeatsPerHold)),
		MaxHoldSeconds: int(body.OptionalInteger("max_hold_seconds", 1, int64(engine.MaxLongHold.Seconds()))),
		NetworkPercent: int(body.OptionalInteger("network_percent", 1, 100)),
	}
	limits.PerProduct = Counts(body, "per_product", 1)
	_ = body.Done()
	return limits
}

func readChannel(body *Fields) engine.Channel {
	channel := engine.Channel{Key: body.OptionalText("key")}
	if body.Has("seat_ids") {
		channel.SeatIDs = body.Texts("seat_ids")
	}
	if body.Has("sections") {
		channel.Sections = body.Texts("sections")
	}
	if body.Has("presale") {
		presale := body.Object("presale")
		channel.Presale = &engine.Presale{From: presale.Text("from"), Until: presale.OptionalText("until"), AllSeats: presale.Flag("all_seats", false)}
		_ = presale.Done()
	}
	return channel
}

func readRoom(body *Fields) *engine.WaitingRoom {
	standalone := body.Flag("standalone", false)

	readLimit := body.Integer
	if standalone {
		readLimit = body.OptionalInteger
	}
	room := &engine.WaitingRoom{
		Standalone:      standalone,
		MaxActive:       int(readLimit("max_active", 1, MaxRoom)),
		NewPerMinute:    int(readLimit("new_per_minute", 1, MaxRoom)),
		PerHolder:       int(body.OptionalInteger("per_holder", 1, maxPerHolder)),
		Guarantee:       body.Flag("guarantee", false),
		SessionSeconds:  int(body.OptionalInteger("session_seconds", 1, maxSession)),
		FirstUseSeconds: int(body.OptionalInteger("first_use_seconds", 1, maxFirstUse)),
		Pace:            Choice(body, "pace", "fixed", "auto"),
		Scope:           Choice(body, "scope", "event", "series"),
	}
	if body.Has("lobby") {
		lobby := body.Flag("lobby", true)
		room.Lobby = &lobby
	}
	if body.Has("tiers") {
		room.Tiers = readTiers(body.Object("tiers"))
	}
	room.InvitedOnly = body.Flag("invited_only", false)
	if body.Has("return_urls") {
		room.ReturnURLs = body.Texts("return_urls")
	}
	_ = body.Done()
	return room
}

// readTiers reads each tier's ratio, such as "3:1", which the engine checks.
func readTiers(body *Fields) map[string]string {
	tiers := map[string]string{}
	for _, name := range body.Names() {
		tiers[name] = body.Text(name)
	}
	return tiers
}

func Prices(body *Fields) map[string]engine.Money {
	prices := map[string]engine.Money{}
	for _, name := range body.Names() {
		price := body.Object(name)
		prices[name] = Money(price)
		_ = price.Done()
	}
	return prices
}
