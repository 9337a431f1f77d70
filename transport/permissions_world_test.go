package transport

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/draft"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/integration"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/signed"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/renewal"
)

// move is about a booking that is to get another seat of the same price, which every other one is.
func (w *rightsWorld) move() asked {
	b := w.newBooking()
	w.seat()
	return asked{path: "/v1/bookings/" + b.BookingID + "/move", body: fmt.Sprintf(`{"seats":{%q:%q}}`, b.SeatIDs[0], w.seat())}
}

// ticket returns the signed text of a new booking's ticket.
func (w *rightsWorld) ticket() engine.SignedTicket {
	return must(w.e.SignedTickets(w.Context(), w.newBooking().BookingID))[0]
}

func (w *rightsWorld) ticketCode() asked {
	return asked{path: "/v1/tickets/" + w.ticket().TicketID + "/code"}
}

func (w *rightsWorld) scan() asked {
	ticket := w.ticket()
	return asked{path: "/v1/checkins", body: fmt.Sprintf(`{"ticket":%q,"event_id":%q}`, ticket.Signed, ticket.EventID)}
}

func (w *rightsWorld) checkin() asked {
	ticket := w.ticket()
	c := must(w.e.CheckIn(w.Context(), engine.CheckinRequest{Ticket: ticket.Signed, EventID: ticket.EventID}))
	return asked{path: "/v1/checkins/" + c.CheckinID}
}

func holdsOf(w *rightsWorld) asked {
	return asked{shows: w.newHold().HoldID, path: "/v1/reservations?limit=1000&holder_id=" + w.holder}
}

func correction(w *rightsWorld) asked {
	r := booking("")(w)
	r.body = `{"email":"ann@example.org"}`
	return r
}

func anImport(w *rightsWorld) asked {
	return asked{path: "/v1/bookings/import", body: fmt.Sprintf(`{"items":[{"event_id":%q,"seat_ids":[%q],"order_reference":%q}]}`, w.event, w.seat(), w.holder)}
}

// payout asks to pay out what is owed for a cancelled imported booking.
func (w *rightsWorld) payout() asked {
	seat := w.seat()
	item := engine.ImportItem{EventID: w.event, SeatIDs: []string{seat}, HolderID: w.holder, Amount: &engine.Money{Amount: 5000, Currency: "EUR"}}
	item.OrderReference = "owed " + seat
	id := must(w.e.ImportBookings(w.Context(), engine.ImportRequest{Items: []engine.ImportItem{item}}))[0].BookingID
	must(w.e.CancelBooking(w.Context(), engine.CancelRequest{BookingID: id}))
	w.booking = id
	return asked{path: "/v1/bookings/" + id + "/payout", body: "{}"}
}

// ofKeptCash asks about a sale in cash that was cancelled without a refund.
func ofKeptCash(route, body string) func(*rightsWorld) asked {
	return func(w *rightsWorld) asked {
		hold := must(w.e.Hold(w.Context(), engine.HoldRequest{EventID: w.priced, SeatIDs: []string{"s0"}, HolderID: w.holder}))
		w.booking = must(w.e.Book(w.Context(), engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: "cash"})).BookingID
		must(w.e.CancelBooking(w.Context(), engine.CancelRequest{BookingID: w.booking, KeepAll: true}))
		return asked{path: "/v1/bookings/" + w.booking + route, body: body}
	}
}

func aBookingFile(w *rightsWorld) asked {
	return asked{path: "/v1/bookings/import-file", body: fmt.Sprintf("order,event_id,seat_id\n%s,%s,%s\n", w.holder, w.event, w.seat()), headers: []string{"Content-Type: text/csv"}}
}

func newRightsWorld(t *testing.T, options ...option) *rightsWorld {
	return newRightsWorldOf(t, 2000, options...)
}

// newRightsWorldOf is for tests that make so many requests that they need more seats.
func newRightsWorldOf(t *testing.T, seats int, options ...option) *rightsWorld {
	secret := must(signed.ParseSecret("whsec_" + strings.Repeat("MTIz", 11)))
	mailbox := new(enginetest.Mailbox)
	h := newServer(t, noEvent, withClock, withCounter, func(s *setup) { s.engine.Mail = mailbox }, provider("external", must(payment.NewExternal(secret))), config(func(c *Config) {
		c.Limits.Callers.HolderCalls = 100_000
		c.Limits.Callers.AddressCalls = 100_000 // one holder asks in many rows
		c.Limits.Callers.RecipientMails = -1
		c.Limits.Callers.AddressMails = -1
		c.Limits.Callers.RecipientCodes = -1
	}), func(s *setup) {
		for _, set := range options {
			set(s)
		}
	})
	w := &rightsWorld{T: t, e: h.engine, clock: h.clock, mailbox: mailbox, secret: secret, seats: seats, made: 100}
	w.h = h.unchecked() // other tests check responses against the description, which takes most of the time
	w.port = h.apiPort()

	h.putChart("hall", hallChart(seats))
	h.putChart("small", hallChart(2))
	room := engine.WaitingRoom{MaxActive: 1, NewPerMinute: 60}
	price := engine.Money{Amount: 5000, Currency: "EUR"}
	free := map[string]engine.Money{"gold": {Currency: "EUR"}, "grey": {Currency: "EUR"}}
	w.event = w.create(engine.EventSpec{VenueID: "hall", Series: "run", GuestCheckout: true, Prices: free, PriceSettings: engine.PriceSettings{
		TicketTypes: map[string]map[string]engine.Money{"crew": {}}, ReservedTypes: map[string]engine.ReservedType{"crew": {}},
	}})
	w.priced = w.create(engine.EventSpec{VenueID: "hall", ShowTime: "19:00", ChartID: "small", Prices: map[string]engine.Money{"gold": price, "grey": {Currency: "EUR"}}})
	w.arena = w.create(engine.EventSpec{VenueID: "arena"})
	for _, at := range []string{"10:00", "11:00"} {
		w.season = append(w.season, w.create(engine.EventSpec{VenueID: "hall", ShowTime: at, ChartID: "small", Series: "league", Prices: map[string]engine.Money{"gold": price, "grey": {Currency: "EUR"}}}))
	}
	w.queued = w.create(engine.EventSpec{VenueID: "hall", ShowTime: "21:00", WaitingRoom: &room, Channels: map[string]engine.Channel{"club": {Key: "club-key", SeatIDs: []string{"s9"}}}})
	w.drawn = w.create(engine.EventSpec{VenueID: "hall", ShowTime: "22:00", ChartID: "small", OnsaleAt: new(w.clock.Now().Add(time.Minute)), WaitingRoom: &room})
	w.invited = w.create(engine.EventSpec{VenueID: "hall", ShowTime: "23:00", WaitingRoom: &engine.WaitingRoom{MaxActive: 1, NewPerMinute: 60, InvitedOnly: true}})
	w.full = w.create(engine.EventSpec{VenueID: "hall", ShowTime: "20:30", ChartID: "small"})
	must(w.e.Block(t.Context(), engine.BlockRequest{EventID: w.full, SeatIDs: []string{"s0", "s1"}}))
	must(w.e.Stock(hallStock).Adjust(t.Context(), "first", engine.Counts{"caps": 100_000}))
	first := w.joinRoom(w.queued, "first").Ticket
	w.joinRoom(w.drawn, "first")
	w.holder = "first"
	w.sold = w.newBooking().BookingID

	w.makeCallers()
	w.clock.Advance(90 * time.Second)
	w.admitted = must(w.e.QueuePlace(t.Context(), first)).AdmissionToken
	return w
}

func (w *rightsWorld) create(spec engine.EventSpec) string {
	spec.EventDate, spec.ChartID = cmp.Or(spec.EventDate, "2099-12-31"), cmp.Or(spec.ChartID, "hall")
	return must(w.e.CreateEvent(w.Context(), spec)).EventID
}

// changeChart asks to give an event the chart that it has.
func (w *rightsWorld) changeChart() asked {
	w.changed = w.drawn
	return asked{path: "/v1/events/" + w.drawn + "/chart", body: `{"chart_id":"small"}`}
}

// rightsWorld is a server of two venues, hall and arena, with callers of each kind.
type rightsWorld struct {
	*testing.T
	h, port *testServer
	e       *engine.Engine
	clock   *enginetest.Clock
	secret  signed.Secret // of provider webhooks about external payments
	mailbox *enginetest.Mailbox
	callers []caller

	event, arena string   // on sale, each at its venue
	queued       string   // has a waiting room, into which one holder is admitted
	admitted     string   // this one's token
	drawn        string   // has had its draw
	invited      string   // lets only invited people join
	priced       string   // has a price for s0
	full         string   // has no free seats
	season       []string // the nights of a series with prices
	sold         string   // the first booking

	seats   int    // of the chart hall
	made    int    // numbers what is made, so that each thing is new
	audited uint32 // the number of the audit's newest entry
	holder  string // to whom the objects of the next request belong
	hold    string // the newest hold, booking and chart; "" if the request has none
	booking string
	chart   string
	changed string // the event whose settings the request is about; "" if it is about none

	integrates bool // the request is about the webhooks or origins of hall
}

// caller is one kind of caller, who is in one of rightsColumns.
type caller struct {
	name, column string
	header       func(holder string) string // proves who calls
}

// makeCallers makes one caller or more for each column. Some of their keys expire within two minutes.
func (w *rightsWorld) makeCallers() {
	newKey := func(role access.Role, expires time.Time, venues ...string) access.Created {
		return must(w.e.Access().Create(w.Context(), access.NewKey{Name: "n", Role: role, Venues: venues, Expires: expires}))
	}
	add := func(name, column string, header func(holder string) string) {
		w.callers = append(w.callers, caller{name, column, header})
	}
	always := func(name, column, secret string) {
		add(name, column, func(string) string { return "Authorization: Bearer " + secret })
	}
	token := func(k access.Created, claims jwt.MapClaims) func(string) string {
		return func(holder string) string { return bearer(k.KeyID, k.SigningKey, holder, claims) }
	}
	soon := w.clock.Now().Add(time.Minute)

	shop := newKey(access.Shop, time.Time{}, "hall")
	ofArena := newKey(access.Shop, time.Time{}, "arena")
	revoked := newKey(access.Shop, time.Time{})
	expired, revokedAdmin := newKey(access.Shop, soon), newKey(access.Admin, time.Time{})
	for _, k := range []access.Created{revoked, revokedAdmin} {
		must(w.e.Access().Revoke(w.Context(), k.KeyID))
	}
	add("no key", "none", func(string) string { return "X-None: 1" })
	always("an expired key", "wrong", expired.Secret)
	always("an expired admin", "wrong", newKey(access.Admin, soon).Secret)
	always("a revoked key", "wrong", revoked.Secret)
	always("a revoked admin", "wrong", revokedAdmin.Secret)
	always("a wrong secret", "wrong", shop.Secret[:len(shop.Secret)-1]+"0")
	add("a token of an expired key", "wrong", token(expired, nil))
	add("a token of a revoked key", "wrong", token(revoked, nil))
	add("a token that is over", "wrong", token(shop, jwt.MapClaims{"exp": w.clock.Now().Unix()}))
	add("a token for two days", "wrong", token(shop, jwt.MapClaims{"exp": w.clock.Now().Add(48 * time.Hour).Unix()}))
	add("a token that another key has signed", "wrong", token(access.Created{Key: shop.Key, SigningKey: ofArena.SigningKey}, nil))
	add("a token of a key of another venue", "wrong", token(ofArena, nil))

	add("the buyer", "buyer", token(shop, nil))
	add("another buyer", "another", token(shop, jwt.MapClaims{"sub": "somebody"}))
	add("a token for another event", "elsewhere", token(shop, jwt.MapClaims{"events": []string{"hall:2099-12-30"}}))
	add("a token for another venue", "elsewhere", token(ofArena, jwt.MapClaims{"venues": "arena"}))

	always("the venue's viewer", "viewer", newKey(access.Viewer, time.Time{}, "hall").Secret)
	always("the venue's box office", "box-office", newKey(access.BoxOffice, time.Time{}, "hall").Secret)
	always("the venue's shop", "shop", shop.Secret)
	always("an admin", "admin", newKey(access.Admin, time.Time{}).Secret)
	always("another venue's viewer", "viewer'", newKey(access.Viewer, time.Time{}, "arena").Secret)
	always("another venue's box office", "box-office'", newKey(access.BoxOffice, time.Time{}, "arena").Secret)
	always("another venue's shop", "shop'", ofArena.Secret)
}

// as returns the header of the first caller in a column.
func (w *rightsWorld) as(column string) string {
	return w.callers[slices.IndexFunc(w.callers, func(c caller) bool { return c.column == column })].header(w.holder)
}

// state returns all that the requests of the table can change.
func (w *rightsWorld) state() string {
	ctx := engine.WithConsistency(w.Context(), engine.Local)
	var out strings.Builder
	note := func(v any, err error) {
		data, _ := json.Marshal(v)
		fmt.Fprintf(&out, "%s %v\n", data, err)
	}
	for _, id := range []string{w.event, w.arena} {
		note(w.e.SeatVersion(ctx, id))
		note(w.e.Checkins(ctx, id))
	}
	note(w.e.SeatVersion(ctx, hallStock))
	issued, err := boxoffice.Of(w.e).GuestToken(ctx, guest.Request{EventID: w.event})
	note(strings.Split(issued.Token, ".")[0], err) // the header names the secret's revision
	note(w.e.Admin().Quotas().Usage(ctx, "other"))
	room, err := w.e.Rooms().Room(ctx, w.queued)
	room.ServerTime = time.Time{}
	note(room, err)
	if w.hold != "" {
		h, err := w.e.HoldByID(ctx, w.hold)
		note([]any{h.Status, h.ExpiresAt}, err)
	}
	if w.booking != "" {
		b, err := w.e.BookingByID(ctx, w.booking)
		note([]any{b.Status, b.Email, b.PaymentMethod, b.Tickets, b.Units, b.Disputes, b.Ledger != nil && b.Ledger.Owed > 0}, err)
		log, err := boxoffice.Of(w.e).MailLog(ctx, w.booking)
		note(len(log.Items), err)
	}
	if w.changed != "" {
		ev, err := w.e.Event(ctx, w.changed)
		note([]any{ev.Status, ev.SettingsVersion}, err)
	}
	if w.chart != "" {
		_, info, err := w.e.Chart(ctx, w.chart, "")
		note(info, err)
		note(boxoffice.Of(w.e).Drafts().Get(ctx, w.chart))
	}
	note(w.e.Waitlist(ctx, engine.WaitlistQuery{EventID: w.full, Limit: 1000}))
	note(w.e.ListVouchers(ctx, engine.VoucherQuery{EventID: w.event, Code: w.holder}))
	note(w.e.Rooms().Invitations(ctx, engine.InvitationQuery{EventID: w.invited}))
	page, err := w.e.Events(ctx, engine.EventFilter{VenueID: "hall", From: "2100-01-01", Limit: 1000})
	note(len(page.Items), err)
	if w.integrates {
		note(boxoffice.Of(w.e).Integrations().Origins(ctx, "hall"))
		for _, hook := range must(boxoffice.Of(w.e).Integrations().Webhooks(ctx, "hall")) {
			note([]any{hook.WebhookID, hook.Settings, hook.OldSecretExpiresAt}, nil)
		}
	}
	renewals, err := boxoffice.Of(w.e).Renewals(ctx, renewal.Query{EventID: w.season[0], Package: "season"})
	note(renewals.Deadline, err)
	note(boxoffice.Of(w.e).VenueProfile(ctx, "hall"))
	staff, err := w.e.Access().Staff(ctx)
	note(staff[max(0, len(staff)-1):], err)
	sessions, err := w.e.Access().Sessions(ctx)
	note(sessions[:min(len(sessions), 1)], err) // a request is about the newest
	keys, err := w.e.Access().Keys(w.Context())
	for _, k := range keys {
		note(k.Status, err)
	}
	return out.String()
}

// isAudited reports whether the newest entry of the audit is about this call, and new.
func (w *rightsWorld) isAudited(action string) bool {
	page := must(w.e.Access().Audit(w.Context(), access.AuditQuery{Limit: 1}))
	if len(page.Items) == 0 || page.Items[0].Number == w.audited {
		return false
	}
	w.audited = page.Items[0].Number
	return page.Items[0].Action == action
}

func (w *rightsWorld) nextHolder() {
	w.made++
	w.holder = fmt.Sprint("ann", w.made)
	w.hold = ""
	w.booking = ""
	w.chart = ""
	w.changed = ""
	w.integrates = false
}

func (w *rightsWorld) seat() string {
	w.made++
	if w.made >= w.seats {
		w.Fatalf("all %d seats are used: ask newRightsWorldOf for more", w.seats)
	}
	return fmt.Sprint("s", w.made)
}

func (w *rightsWorld) newHold() engine.Hold {
	h := must(w.e.Hold(w.Context(), engine.HoldRequest{EventID: w.event, SeatIDs: []string{w.seat()}, HolderID: w.holder}))
	w.hold = h.HoldID
	return h
}

func (w *rightsWorld) newBooking() engine.Booking {
	b := must(w.e.Book(w.Context(), engine.BookRequest{HoldID: w.newHold().HoldID, PaymentMethod: "sandbox", PaymentOptions: []byte(`{"method":"sandbox"}`)}))
	w.booking = b.BookingID
	return b
}

func (w *rightsWorld) joinRoom(eventID, holder string) engine.Place {
	return must(w.e.Join(w.Context(), engine.JoinRequest{EventID: eventID, HolderID: holder}))
}

// What follows makes the requests of the table.

func path(p string) func(*rightsWorld) asked {
	return func(*rightsWorld) asked { return asked{path: p} }
}

func event(rest string) func(*rightsWorld) asked {
	return func(w *rightsWorld) asked { return asked{path: "/v1/events/" + w.event + rest} }
}

// hold asks for a new hold. %d in rest or body is its fencing token.
func hold(rest, body string) func(*rightsWorld) asked {
	return func(w *rightsWorld) asked {
		h := w.newHold()
		with := func(text string) string { return strings.ReplaceAll(text, "%d", fmt.Sprint(h.FencingToken)) }
		return asked{path: "/v1/reservations/" + h.HoldID + with(rest), body: with(body)}
	}
}

func pay(options string) func(*rightsWorld) asked {
	return func(w *rightsWorld) asked {
		return asked{path: "/v1/bookings", body: fmt.Sprintf(`{"hold_id":%q,"payment":%s}`, w.newHold().HoldID, options)}
	}
}

func bookings(query, accept string) func(*rightsWorld) asked {
	return func(w *rightsWorld) asked {
		r := asked{shows: w.newBooking().BookingID}
		r.path = "/v1/bookings?" + strings.NewReplacer("{event}", url.QueryEscape(w.event), "{holder}", w.holder).Replace(query)
		if accept != "" {
			r.headers = []string{"Accept: " + accept}
		}
		return r
	}
}

func booking(rest string) func(*rightsWorld) asked {
	return func(w *rightsWorld) asked {
		r := asked{path: "/v1/bookings/" + w.newBooking().BookingID + rest}
		if rest != "" {
			r.body = "{}"
		}
		return r
	}
}

func (w *rightsWorld) newChart() asked {
	w.made++
	w.chart = fmt.Sprint("hall.", w.made)
	return asked{path: "/v1/charts/" + w.chart, body: string(hallChart(3).Encode())}
}

func (w *rightsWorld) newEvent() asked {
	w.made++
	date := time.Date(2100, 1, 1, 0, 0, 0, 0, time.UTC).AddDate(0, 0, w.made).Format(time.DateOnly)
	return asked{path: "/v1/events", body: fmt.Sprintf(`{"venue_id":"hall","event_date":%q,"chart_id":"hall"}`, date)}
}

func (w *rightsWorld) changeEvent() asked {
	w.made++
	w.changed = w.event
	return asked{path: "/v1/events/" + w.event, body: fmt.Sprintf(`{"name":"Night %d"}`, w.made)}
}

func (w *rightsWorld) cancelEvent() asked {
	w.made++
	w.changed = w.create(engine.EventSpec{VenueID: "hall", EventDate: time.Date(2070, 1, w.made, 0, 0, 0, 0, time.UTC).Format(time.DateOnly)})
	return asked{path: "/v1/events/" + w.changed + "/cancel", body: `{"reason":"storm"}`}
}

func (w *rightsWorld) unusedEvent() asked {
	w.cancelEvent()
	return asked{path: "/v1/events/" + w.changed}
}

func (w *rightsWorld) unusedChart() asked {
	r := w.newChart()
	_, _, err := w.e.PutChart(w.Context(), w.chart, hallChart(3))
	check(err)
	return asked{path: r.path}
}

func (w *rightsWorld) newDraft() asked {
	return asked{path: w.newChart().path + "/draft", body: draftWith("")}
}

func (w *rightsWorld) savedDraft() asked {
	r := w.newDraft()
	must(boxoffice.Of(w.e).Drafts().Save(w.Context(), draft.Save{ChartID: w.chart, Design: []byte("{}")}))
	return asked{path: r.path}
}

func (w *rightsWorld) drafts() asked {
	w.savedDraft()
	return asked{path: "/v1/drafts?q=" + w.chart, shows: w.chart}
}

func (w *rightsWorld) newQuota() asked {
	w.made++
	return asked{path: "/v1/venues/other/quota", body: fmt.Sprintf(`{"events":%d}`, w.made)}
}

// eraseEvent erases in an event of its own, because other rows need their holders.
func (w *rightsWorld) eraseEvent() asked {
	w.made++
	event := w.create(engine.EventSpec{VenueID: "hall", EventDate: "2098-01-01", ShowTime: fmt.Sprintf("%02d:%02d", w.made/60%24, w.made%60), ChartID: "small"})
	sold := engine.ImportItem{EventID: event, SeatIDs: []string{"s0"}, OrderReference: "1", Email: "ann@example.org"}
	w.booking = must(w.e.ImportBookings(w.Context(), engine.ImportRequest{Items: []engine.ImportItem{sold}}))[0].BookingID
	return asked{path: "/v1/erasures", body: fmt.Sprintf(`{"event_id":%q}`, event)}
}

func (w *rightsWorld) erasure() asked {
	ctx := engine.WithCaller(w.Context(), engine.Caller{Identity: &access.Identity{Role: access.Shop, Venues: []string{"hall"}}})
	return asked{path: "/v1/erasures/" + must(w.e.Admin().Erase(ctx, engine.EraseRequest{HolderID: "nobody"})).ErasureID}
}

func (w *rightsWorld) block() asked {
	return asked{path: "/v1/events/" + w.event + "/seats", body: fmt.Sprintf(`{"action":"block","seat_ids":[%q]}`, w.seat())}
}

const hallStock = "hall:merch"

// delivery asks to adjust hallStock, as one of "stocks" or "events".
func delivery(collection string) func(*rightsWorld) asked {
	return func(w *rightsWorld) asked {
		w.made++
		key := fmt.Sprint("Idempotency-Key: delivery-", w.made)
		return asked{path: "/v1/" + collection + "/" + hallStock + "/adjustments", body: `{"counts":{"caps":1}}`, headers: []string{key}}
	}
}

func (w *rightsWorld) claimCounts() asked {
	return asked{path: "/v1/reservations", body: fmt.Sprintf(`{"stock_id":%q,"counts":{"caps":1},"holder_id":%q}`, hallStock, w.holder)}
}

func (w *rightsWorld) claim() asked {
	return asked{path: "/v1/reservations", body: fmt.Sprintf(`{"event_id":%q,"seat_ids":[%q],"holder_id":%q}`, w.event, w.seat(), w.holder)}
}

func (w *rightsWorld) quote() asked { return asked{path: "/v1/quotes", body: w.claim().body} }

func (w *rightsWorld) claimForStaff() asked {
	return asked{path: "/v1/reservations", body: fmt.Sprintf(`{"event_id":%q,"seats":[{"seat_id":%q,"ticket_type":"crew"}],"holder_id":%q}`, w.event, w.seat(), w.holder)}
}

// newVoucher is about a voucher whose code is the holder's id, like the next two.
func (w *rightsWorld) newVoucher() asked {
	return asked{path: "/v1/events/" + w.event + "/vouchers", body: fmt.Sprintf(`{"items":[{"code":%q,"percent":10}]}`, w.holder)}
}

func (w *rightsWorld) oldVoucher() asked {
	must(w.e.AddVouchers(w.Context(), engine.VoucherAddition{EventID: w.event, List: []pricing.CodedVoucher{{Code: w.holder, Percent: 10_00}}}))
	return asked{path: "/v1/events/" + w.event + "/vouchers/" + w.holder}
}

func (w *rightsWorld) oldVouchers() asked {
	w.oldVoucher()
	r := w.newVoucher()
	r.path += "/withdraw"
	return r
}

func (w *rightsWorld) claimByHeader() asked {
	r := asked{path: "/v1/reservations", headers: []string{"Usher-Holder: " + w.holder}}
	r.body = fmt.Sprintf(`{"event_id":%q,"seat_ids":[%q]}`, w.event, w.seat())
	return r
}

// claimBest asks for one of the first hundred seats, which no other request names.
func (w *rightsWorld) claimBest() asked {
	return asked{path: "/v1/reservations", body: fmt.Sprintf(`{"event_id":%q,"best":{"quantity":1,"section":"S0"},"holder_id":%q}`, w.event, w.holder)}
}

func (w *rightsWorld) claimBoth() asked {
	item := func(eventID string) string { return fmt.Sprintf(`{"event_id":%q,"seat_ids":[%q]}`, eventID, w.seat()) }
	return asked{path: "/v1/reservations", body: fmt.Sprintf(`{"items":[%s,%s],"holder_id":%q}`, item(w.event), item(w.arena), w.holder)}
}

func (w *rightsWorld) join() asked {
	return asked{path: "/v1/events/" + w.queued + "/queue", body: fmt.Sprintf(`{"holder_id":%q}`, w.holder)}
}

func (w *rightsWorld) queueTicket() asked {
	return asked{path: "/v1/queue/" + w.joinRoom(w.queued, w.holder).Ticket}
}

func seatRequest(body string) func(*rightsWorld) asked {
	return func(w *rightsWorld) asked {
		p := must(w.e.Join(w.Context(), engine.JoinRequest{EventID: w.queued, HolderID: w.holder, Request: &engine.SeatRequest{Quantity: 1}}))
		return asked{path: "/v1/queue/" + p.Ticket + "/request", body: body}
	}
}

func (w *rightsWorld) accept() asked { return hold("/accept", w.join().body)(w) }

func (w *rightsWorld) channel() asked {
	return asked{path: "/v1/events/" + w.queued + "/channel", body: `{"channel_key":"club-key"}`}
}

func (w *rightsWorld) admission() asked {
	return asked{path: "/v1/admissions", body: fmt.Sprintf(`{"event_id":%q,"admission_token":%q}`, w.queued, w.admitted)}
}

func (w *rightsWorld) changeRoom() asked {
	w.made++
	return asked{path: "/v1/events/" + w.queued + "/room", body: fmt.Sprintf(`{"new_per_minute":%d}`, w.made)}
}

func (w *rightsWorld) healthReport() asked {
	return asked{path: "/v1/events/" + w.queued + "/room/health", body: `{"requests":10,"slow":1}`}
}

func (w *rightsWorld) invite() asked {
	w.made++
	return asked{path: "/v1/events/" + w.invited + "/room/invitations?allow_guessable=true", body: fmt.Sprintf(`[{"code":"season %d"}]`, w.made)}
}

func (w *rightsWorld) invitation() asked {
	w.made++
	code := fmt.Sprint("code", w.made)
	must(w.e.Rooms().Invite(w.Context(), engine.InviteRequest{EventID: w.invited, List: []engine.Invitation{{Code: code, Seats: 1}}, AllowGuessable: true}))
	return asked{path: "/v1/events/" + w.invited + "/room/invitations/" + code}
}

func (w *rightsWorld) wait() asked {
	return asked{path: "/v1/events/" + w.full + "/waitlist", body: fmt.Sprintf(`{"holder_id":%q,"quantity":2}`, w.holder)}
}

func (w *rightsWorld) waiting() asked {
	entry := must(w.e.JoinWaitlist(w.Context(), engine.WaitRequest{EventID: w.full, HolderID: w.holder, Quantity: 2}))
	return asked{path: "/v1/waitlist/" + entry.EntryID}
}

func (w *rightsWorld) ownEntries() asked {
	id := strings.TrimPrefix(w.waiting().path, "/v1/waitlist/")
	return asked{path: "/v1/waitlist?event_id=" + w.full + "&holder_id=" + w.holder, shows: id}
}

func (w *rightsWorld) entryTickets() asked {
	return asked{path: w.waiting().path + "/tickets", body: `{}`}
}

// forResale is about a booking whose only seat was given back.
func (w *rightsWorld) forResale() asked {
	given := must(w.e.GiveBack(w.Context(), engine.ResaleRequest{BookingID: w.newBooking().BookingID}))
	return asked{path: "/v1/bookings/" + given.BookingID + "/resale"}
}

func (w *rightsWorld) notice() asked {
	w.made++
	body := fmt.Sprintf(`{"type":"payment.captured","hold_id":"hold_%d","reference":"A-17","amount":{"amount":5000,"currency":"EUR"}}`, w.made)
	r := asked{path: "/v1/webhooks/external", body: body}
	for name, values := range signed.Sign([]signed.Secret{w.secret}, fmt.Sprint("n", w.made), w.clock.Now(), []byte(body)) {
		r.headers = append(r.headers, name+": "+values[0])
	}
	return r
}

// newWebhook asks for the venue's only webhook. Usher never connects to its URL.
func (w *rightsWorld) newWebhook() asked {
	w.integrates = true
	for _, old := range must(boxoffice.Of(w.e).Integrations().Webhooks(w.Context(), "hall")) {
		check(boxoffice.Of(w.e).Integrations().DeleteWebhook(w.Context(), integration.Ref{VenueID: "hall", WebhookID: old.WebhookID}))
	}
	return asked{path: "/v1/venues/hall/webhooks", body: `{"url":"https://shop.example/usher"}`}
}

func webhook(rest, body string) func(*rightsWorld) asked {
	return func(w *rightsWorld) asked {
		return asked{path: w.newWebhook().path + "/" + idleWebhook(w.T, w.e, "hall") + rest, body: body}
	}
}

// idleWebhook creates a webhook to whose URL Usher never connects, and returns its id.
func idleWebhook(t *testing.T, e *engine.Engine, venue string) string {
	n := integration.NewWebhook{VenueID: venue, URL: "https://shop.example/idle"}
	return must(boxoffice.Of(e).Integrations().CreateWebhook(t.Context(), n)).WebhookID
}

func (w *rightsWorld) newOrigin() asked {
	w.integrates = true
	kept := "https://" + w.holder + ".example" // a key of the venue can only remove origins
	must(boxoffice.Of(w.e).Integrations().SetOrigins(w.Context(), integration.Origins{VenueID: "hall", Origins: []string{kept, "https://former.example"}}))
	return asked{path: "/v1/venues/hall/origins", body: fmt.Sprintf(`{"origins":[%q]}`, kept)}
}

func (w *rightsWorld) oldKey() asked {
	k := must(w.e.Access().Create(w.Context(), access.NewKey{Name: "old", Role: access.Viewer}))
	return asked{path: "/v1/keys/" + k.KeyID}
}

func (w *rightsWorld) claimForLong() asked {
	return asked{path: "/v1/reservations", body: fmt.Sprintf(`{"event_id":%q,"holder_id":%q,"seat_ids":[%q],"ttl_seconds":3888000}`, w.event, w.holder, w.seat())}
}

func (w *rightsWorld) dispute() asked {
	return asked{path: "/v1/bookings/" + w.paidBooking() + "/disputes", body: `{"dispute_id":"case-1","status":"open"}`}
}

func (w *rightsWorld) disputes() asked {
	id := w.paidBooking()
	must(boxoffice.Of(w.e).RecordDispute(w.Context(), ledger.DisputeRequest{BookingID: id, DisputeID: "case-1", Status: "open"}))
	return asked{path: "/v1/disputes?limit=1000", shows: id}
}

// paidBooking returns the id of a new booking that has money, though the event's seats are free.
func (w *rightsWorld) paidBooking() string {
	item := engine.ImportItem{EventID: w.event, SeatIDs: []string{w.seat()}, HolderID: w.holder, Amount: &engine.Money{Amount: 4500, Currency: "EUR"}}
	item.OrderReference = item.SeatIDs[0]
	w.booking = must(w.e.ImportBookings(w.Context(), engine.ImportRequest{Items: []engine.ImportItem{item}}))[0].BookingID
	return w.booking
}

func (w *rightsWorld) newPackage() asked {
	w.made++
	w.changed = w.season[0]
	return asked{path: "/v1/events/" + w.season[0] + "/packages/season", body: packageBody(w.made, w.season...)}
}

// ofPackage asks about a package that exists.
func ofPackage(rest, body string) func(*rightsWorld) asked {
	return func(w *rightsWorld) asked {
		r := w.newPackage()
		change := engine.PackageChange{EventID: w.season[0], Name: "season"}
		check(json.Unmarshal([]byte(packageBody(1, w.season...)), &change.PackageSpec))
		must(w.e.PutPackage(w.Context(), change))
		return asked{path: r.path + rest, body: body}
	}
}

// startRenewals asks for a new deadline each time.
func (w *rightsWorld) startRenewals() asked {
	return ofPackage("/renewals", renewalBody(w.event, w.clock.Now().Add(time.Duration(w.made)*time.Minute), ""))(w)
}

func renewalBody(from string, deadline time.Time, more string) string {
	return fmt.Sprintf(`{"from_event_id":%q,"deadline":%q%s}`, from, deadline.Format(time.RFC3339), more)
}
