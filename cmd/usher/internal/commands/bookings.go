package commands

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
)

type BookingsCmd struct {
	Create         bookingsCreateCmd         `cmd:"" help:"Book a hold, e.g. when its invoice was paid."`
	Confirm        bookingsConfirmCmd        `cmd:"" help:"Book a hold whose money you have taken yourself, without a payment method."`
	List           bookingsListCmd           `cmd:"" help:"Find bookings by code, event, holder, order number, name, e-mail or metadata."`
	Show           bookingsShowCmd           `cmd:"" help:"Show a booking: order, payment and tickets."`
	Change         bookingsChangeCmd         `cmd:"" help:"Correct a booking's order number, names, e-mail or metadata."`
	History        bookingsHistoryCmd        `cmd:"" help:"Show what has happened to a booking, by whom and why."`
	Move           bookingsMoveCmd           `cmd:"" help:"Give tickets other seats, types or another night, and charge or refund the difference."`
	Assign         bookingsAssignCmd         `cmd:"" help:"Give a stay its rooms at arrival, move it to others, or take them back."`
	Reissue        bookingsReissueCmd        `cmd:"" help:"Give tickets new codes and end the old ones, e.g. after a phone was lost."`
	Cancel         bookingsCancelCmd         `cmd:"" help:"Cancel a booking or some of its seats or nights, and refund them."`
	Ledger         bookingsLedgerCmd         `cmd:"" help:"Show what was paid, refunded and kept for a booking."`
	PayOut         bookingsPayOutCmd         `cmd:"" help:"Record that you have paid a buyer the refunds that you owe."`
	RefundKept     bookingsRefundKeptCmd     `cmd:"" help:"Refund money that a cancellation has kept, such as its fee."`
	CorrectPayment bookingsCorrectPaymentCmd `cmd:"" help:"Change a payment at the counter from cash to card, or back."`
	Export         bookingsExportCmd         `cmd:"" help:"Export all bookings of an event or a holder, as CSV, XLSX or JSON."`
	Import         bookingsImportCmd         `cmd:"" help:"Import bookings from another system, as CSV, XLSX or ODS."`
	Dispute        bookingsDisputeCmd        `cmd:"" help:"Record a chargeback that no provider reports, or its outcome."`
	Disputes       bookingsDisputesCmd       `cmd:"" help:"List chargebacks, oldest first."`
}

type paymentFlags struct {
	Paid    string `xor:"payment" placeholder:"REFERENCE" help:"Your reference for a payment that you collected yourself, e.g. 'invoice 4711'. The server needs --payments external."`
	Cash    bool   `xor:"payment" env:"-" help:"The buyer has paid in cash at the counter. The server needs --payments cash."`
	Card    bool   `xor:"payment" env:"-" help:"The buyer has paid at the counter's card terminal. The server needs --payments card."`
	Seller  string `placeholder:"NAME" help:"Who takes the payment, e.g. 'till 2'. Default: the name of your key."`
	Payment string `xor:"payment" placeholder:"JSON" help:"Any other payment, as in POST /v1/bookings, e.g. '{\"method\":\"sandbox\"}'."`
}

// addPayment adds the seller, and the payment if a flag names one.
func (f *paymentFlags) addPayment(body object) error {
	addGiven(body, object{"seller": f.Seller})
	switch {
	case f.Cash:
		body["payment"] = map[string]string{"method": "cash"}
	case f.Card:
		body["payment"] = map[string]string{"method": "card"}
	case f.Paid != "":
		body["payment"] = map[string]string{"method": "external", "reference": f.Paid}
	case f.Payment == "":
	case !json.Valid([]byte(f.Payment)):
		return errors.New(`--payment: want a JSON object such as {"method":"sandbox"}`)
	default:
		body["payment"] = json.RawMessage(f.Payment)
	}
	return nil
}

// orderFlags ignore environment variables, which would put one buyer on all bookings.
type orderFlags struct {
	Order *string  `env:"-" placeholder:"NUMBER" help:"Your own order number."`
	Email *string  `env:"-" placeholder:"ADDRESS" help:"The buyer's e-mail address."`
	Buyer *string  `env:"-" placeholder:"NAME" help:"The buyer's name."`
	Name  []string `env:"-" sep:"none" placeholder:"SEAT=NAME" help:"Who will use a seat, e.g. 'A-1=Ada Lovelace', or a standing place, e.g. 'pit#2=Bo'. Repeatable."`
	Field []string `env:"-" sep:"none" placeholder:"KEY=VALUE" help:"A metadata entry, e.g. school=Northside. Repeatable."`
}

// order turns a flag with an empty value into null, which removes the field.
func (f *orderFlags) order() (object, error) {
	orNull := func(text string) any {
		if text == "" {
			return nil
		}
		return text
	}
	body := object{}
	for field, text := range map[string]*string{"order_reference": f.Order, "email": f.Email, "buyer_name": f.Buyer} {
		if text != nil {
			body[field] = orNull(*text)
		}
	}

	pairFlags := []struct {
		field string
		usage string
		texts []string
	}{
		{"names", "--name SEAT=NAME, e.g. 'A-1=Ada Lovelace'", f.Name},
		{"metadata", "--field KEY=VALUE, e.g. school=Northside", f.Field},
	}
	for _, flag := range pairFlags {
		pairs, err := cli.Pairs(flag.texts, flag.usage)
		if err != nil {
			return nil, err
		}
		for key, text := range pairs {
			nestedObject(body, flag.field)[key] = orNull(text)
		}
	}
	return body, nil
}

type bookingsCreateCmd struct {
	Hold string `arg:"" placeholder:"HOLD" help:"The hold (hold_…). See usher holds create."`
	paymentFlags
	orderFlags
	AcceptedTerms []string `env:"-" sep:"none" placeholder:"URL" help:"Record that the buyer has accepted the terms at this address. Repeatable."`
	client.WriteFlags
}

func (c *bookingsCreateCmd) Run(ctx context.Context, t *cli.Term) error {
	body, err := c.order()
	if err != nil {
		return err
	}
	if err := c.addPayment(body); err != nil {
		return err
	}
	if body["payment"] == nil {
		return errors.New("--paid or --payment is required, or at a counter --cash or --card")
	}
	body["hold_id"] = c.Hold
	addGiven(body, object{"accepted_terms": c.AcceptedTerms})
	return client.Show(ctx, t, c, client.Post("/v1/bookings", body), func(t *cli.Term, b *engine.Booking) {
		if b.BookingID == "" { // while the payment is pending, the server responds with the hold instead of a booking
			t.Line("%s is not booked yet: its payment is pending", c.Hold)
			return
		}
		printBooking(t, b)
	})
}

type bookingsConfirmCmd struct {
	Hold      string `arg:"" placeholder:"HOLD" help:"The hold (hold_…). It may have expired, if its places are still free."`
	Reference string `arg:"" placeholder:"REFERENCE" help:"Your id of the payment, e.g. 'invoice 4711'. With the same one, the command is safe to repeat."`
	orderFlags
	client.WriteFlags
}

func (c *bookingsConfirmCmd) Run(ctx context.Context, t *cli.Term) error {
	body, err := c.order()
	if err != nil {
		return err
	}
	body["reference"] = c.Reference
	return client.Show(ctx, t, c, client.Post("/v1/reservations/"+url.PathEscape(c.Hold)+"/confirm", body), printBooking)
}

type bookingsListCmd struct {
	Search string `env:"-" placeholder:"TEXT" help:"Search by a part of a name, an e-mail address or an order number, by a code or a ticket, or with --event by a seat."`
	Newest bool   `env:"-" help:"List the newest bookings first."`
	Code   string `env:"-" placeholder:"CODE" help:"The booking with this code, e.g. 7K3QM-X9TD4. Case, spaces and dashes do not matter."`
	Event  string `placeholder:"ID" help:"Bookings of this event."`
	Seat   string `env:"-" placeholder:"ID" help:"With --event: the booking that has this seat now."`
	Holder string `placeholder:"ID" help:"Bookings of this holder."`
	Order  string `placeholder:"NUMBER" help:"Bookings with this order number."`
	Email  string `placeholder:"ADDRESS" help:"Bookings with this e-mail address."`
	Name   string `placeholder:"WORDS" help:"Bookings with a name that contains these words."`
	Field  string `placeholder:"KEY=VALUE" help:"Bookings with this metadata entry."`
	Status string `enum:",booked,cancelled" default:"" placeholder:"booked|cancelled" help:"Only bookings with this status."`
	Owed   bool   `help:"Only bookings with refunds that you have yet to pay out."`
	client.ListFlags
}

func (c *bookingsListCmd) Run(ctx context.Context, t *cli.Term) error {
	hasFilter := cmp.Or(c.Code, c.Event, c.Holder, c.Order, c.Email, c.Name, c.Field, c.Search) != ""
	if !hasFilter && !c.Newest {
		return errors.New("a filter is required: --code, --event, --holder, --order, --email, --name or --field, or else --search or --newest")
	}

	// The flag has the form KEY=VALUE, and the API wants KEY:VALUE.
	field := c.Field
	if field != "" {
		key, value, ok := strings.Cut(field, "=")
		if !ok {
			return fmt.Errorf("%q: want --field KEY=VALUE, e.g. school=Northside", field)
		}
		field = key + ":" + value
	}
	filters := client.Query{
		"event_id": c.Event, "holder_id": c.Holder, "order_reference": c.Order, "email": c.Email, "name": c.Name, "metadata": field, "status": c.Status,
		"owed": client.IfSet(c.Owed), "code": c.Code, "seat_id": c.Seat, "q": c.Search,
	}
	if c.Newest {
		filters["sort"] = "newest"
	}
	return client.Show(ctx, t, c, c.Page("/v1/bookings", filters), printBookings)
}

func printBookings(t *cli.Term, page *engine.BookingPage) {
	table := cli.Table{Next: page.Next, Incomplete: page.Incomplete, Empty: "No bookings found.", Header: "BOOKING\tEVENT\tORDER\tHOLDER\tSTATUS\tAMOUNT\tSEATS\tCODE"}
	for _, b := range page.Items {
		events, places := eventsAndPlaces(&b)
		table.Add(b.BookingID, events, b.OrderReference, b.HolderID, b.Status, cli.MoneyText(b.Amount), places, b.Code)
	}
	table.Print(t)
}

type bookingsShowCmd struct {
	Booking string `arg:"" placeholder:"BOOKING" help:"The booking (book_…), or its code."`
	client.ReadFlags
}

func (c *bookingsShowCmd) Run(ctx context.Context, t *cli.Term) error {
	id, err := bookingID(ctx, c, c.Booking)
	if err != nil {
		return err
	}
	return client.Show(ctx, t, c, client.Get(client.BookingPath(id)), printBooking)
}

// bookingID returns the id of a booking. text is its short code, or the id itself, which always has an underscore.
func bookingID(ctx context.Context, at client.Target, text string) (string, error) {
	if text == "" || strings.Contains(text, "_") {
		return text, nil
	}
	var page engine.BookingPage
	switch _, err := client.Send(ctx, at, client.Get(client.Query{"code": text}.On("/v1/bookings")), &page); {
	case err != nil:
		return "", err
	case len(page.Items) == 1:
		return page.Items[0].BookingID, nil
	case len(page.Items) == 0 && !page.Incomplete:
		return "", fmt.Errorf("no booking has the code %q", text)
	}
	return "", fmt.Errorf("the code %q does not identify one booking: see usher bookings list --code", text)
}

type bookingsChangeCmd struct {
	Booking string `arg:"" placeholder:"BOOKING" help:"The booking (book_…). Fields without a flag are unchanged. An empty value clears the field: --email '', --name A-1=."`
	orderFlags
	client.WriteFlags
}

func (c *bookingsChangeCmd) Run(ctx context.Context, t *cli.Term) error {
	body, err := c.order()
	if err != nil {
		return err
	}
	if len(body) == 0 {
		return errors.New("nothing to change: give --order, --email, --buyer, --name or --field")
	}
	return client.Show(ctx, t, c, client.Patch(client.BookingPath(c.Booking), body), printBooking)
}

type bookingsCancelCmd struct {
	someSeats
	Item      []string `env:"-" placeholder:"ITEM=N" help:"Only these units of a stock's booking, e.g. socks=1. Repeatable."`
	NoRestock bool     `env:"-" help:"Write the units off, e.g. because they are broken, instead of putting them on sale again."`
	Keep      string   `xor:"keep" env:"-" placeholder:"AMOUNT" help:"Keep this much of the refund, e.g. 5.00EUR as a cancellation fee."`
	NoRefund  bool     `xor:"keep" env:"-" help:"Keep all of the money."`
	dryRunFlag
	client.WriteFlags
}

func (c *bookingsCancelCmd) Run(ctx context.Context, t *cli.Term) error {
	body, err := c.body()
	if err != nil {
		return err
	}

	counts, err := cli.Counts(c.Item, "--item ITEM=N, e.g. socks=1")
	if err != nil {
		return err
	}
	addGiven(body, object{"counts": counts})
	if c.NoRestock {
		body["restock"] = false
	}

	if err := addAmount(body, "keep", client.InCurrencyOf(ctx, c, client.BookingPath(c.Booking)).Amount(c.Keep)); err != nil {
		return err
	}
	if c.NoRefund {
		body["refund"] = false
	}
	if c.DryRun {
		return client.Show(ctx, t, c, client.Post(client.BookingPath(c.Booking)+"/cancel/preview", body), printPreview)
	}
	cancel := func() error {
		return client.Show(ctx, t, c, client.Post(client.BookingPath(c.Booking)+"/cancel", body), printBooking)
	}
	if len(c.Item)+len(c.Area) > 0 {
		return countOnce(&c.WriteFlags, cancel)
	}
	return cancel()
}

func printBooking(t *cli.Term, b *engine.Booking) {
	t.Warn(b.Warnings)
	t.Line("%s is %s", b.BookingID, b.Status)
	t.Field("code", b.Code)
	t.Field("event", t.Event(b.EventID))
	t.Field("package", b.Package)

	// Only a night that has ended, for example by a cancellation, has a status.
	for _, night := range b.Items {
		if night.Status != "" {
			t.Field(string(night.Status), t.Event(night.EventID))
		}
	}

	t.Field("holder", b.HolderID)
	t.Field("booked", t.Time(b.EventID, b.BookedAt))
	t.Field("order", b.OrderReference)
	t.Field("buyer", b.BuyerName)
	t.Field("email", b.Email)
	if b.TermsAcceptedAt != nil {
		t.Field("terms", strings.Join(b.AcceptedTerms, ", ")+", accepted "+t.Time(b.EventID, *b.TermsAcceptedAt))
	}
	for _, key := range slices.Sorted(maps.Keys(b.Metadata)) {
		t.Field("field", fmt.Sprintf("%s=%v", key, b.Metadata[key]))
	}
	printMoney(t, b)
	for _, d := range b.Disputes {
		t.Field("dispute", cli.Joined(d.DisputeID, string(d.Status), cli.MoneyText(&d.Amount), d.Reason))
	}

	t.Field("counts", b.Counts.String())
	printUnits(t, b)

	// Through is set only for stays.
	if b.Through != "" {
		printStay(t, b)
		return
	}
	for _, ticket := range b.Tickets {
		event := ""
		checkedIn := ""
		if len(b.Items) > 1 {
			event = t.Event(ticket.EventID)
		}
		if ticket.CheckedInAt != nil {
			checkedIn = "checked in " + t.Time(ticket.EventID, *ticket.CheckedInAt)
		}
		place := cmp.Or(ticket.SeatID, ticket.AreaID)
		t.Field("ticket", cli.Joined(event, place, ticket.TicketType, cli.MoneyText(ticket.Price), ticket.Name, checkedIn))
	}
}
