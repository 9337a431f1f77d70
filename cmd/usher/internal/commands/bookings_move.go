package commands

import (
	"context"
	"errors"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/ledger"
)

type bookingsMoveCmd struct {
	Booking    string   `arg:"" placeholder:"BOOKING" help:"The booking (book_…)."`
	Seats      []string `arg:"" optional:"" sep:"none" placeholder:"FROM=TO" help:"A seat or ticket of the booking and the seat that replaces it, e.g. A-1=C-7. If the new ones cost more, give --paid or --payment."`
	TicketType []string `env:"-" sep:"none" placeholder:"SEAT=TYPE" help:"The new type of a seat's ticket, or of a ticket (tkt_…), e.g. A-1=child. A-1= removes it. Repeatable."`
	BestFor    []string `env:"-" sep:"none" placeholder:"SEAT" help:"A seat, area or ticket of the booking that gets one of the best available seats. Repeatable: they are side by side."`
	Category   string   `env:"-" placeholder:"NAME" help:"The category of the best seats. Default: any."`
	Channel    string   `env:"-" placeholder:"NAME" help:"A channel whose seats the tickets may take, at its prices. Default: the one that they are in."`
	ToNight    string   `env:"-" placeholder:"ID" help:"Exchange the tickets for this event of the series. If none is named, all are exchanged, and keep their seats. With --through, it is the new first night."`
	Through    string   `env:"-" placeholder:"ID" help:"Extend, shorten or shift a stay, so that this event is its last night. FROM=TO then applies to the added nights, or to those of --night."`
	Stay       []string `env:"-" sep:"none" placeholder:"ID[=SEAT,…]" help:"A night that the stay is to have, with all its seats, or an area for each place in it. SEAT/TYPE gives a ticket type. Without seats, the night keeps its own, or gets those of the night before. Repeat it for every night: all others are dropped."`
	nightFlag
	overrideFlag
	paymentFlags
	dryRunFlag
	client.WriteFlags
}

func (c *bookingsMoveCmd) Run(ctx context.Context, t *cli.Term) error {
	seats, err := cli.Pairs(c.Seats, "FROM=TO, e.g. A-1=C-7")
	if err != nil {
		return err
	}
	types, err := cli.Pairs(c.TicketType, "--ticket-type SEAT=TYPE, e.g. A-1=child")
	if err != nil {
		return err
	}
	if len(seats)+len(types)+len(c.BestFor)+len(c.Stay) == 0 && c.ToNight == "" && c.Through == "" {
		return errors.New("nothing to change: give FROM=TO, --best-for or --ticket-type, or else --to-night, --through or --stay")
	}

	body := object{"seats": seats}
	addGiven(body, object{"override": c.Override, "ticket_types": types, "channel": c.Channel, "event_id": c.ToNight, "event_ids": c.Night, "through": c.Through})
	if len(c.Stay) > 0 {
		body["nights"] = stayNights(c.Stay)
	}
	if len(c.BestFor) > 0 {
		body["best"] = bestRequest{Quantity: len(c.BestFor), Category: c.Category}
		body["best_for"] = c.BestFor
	} else if c.Category != "" {
		return errors.New("--category needs --best-for")
	}
	if err := c.addPayment(body); err != nil {
		return err
	}
	if c.DryRun {
		return client.Show(ctx, t, c, client.Post(client.BookingPath(c.Booking)+"/move/preview", body), printPreview)
	}
	move := func() error {
		return client.Show(ctx, t, c, client.Post(client.BookingPath(c.Booking)+"/move", body), printMove)
	}
	if mayNameAreas := len(seats)+len(c.BestFor) > 0; mayNameAreas {
		return countOnce(&c.WriteFlags, move)
	}
	return move()
}

func stayNights(flags []string) (nights []object) {
	for _, flag := range flags {
		eventID, places, hasPlaces := strings.Cut(flag, "=")
		night := object{"event_id": eventID}
		if hasPlaces {
			var seats []object
			for place := range strings.SplitSeq(places, ",") {
				seatID, ticketType, _ := strings.Cut(strings.TrimSpace(place), "/")
				seat := object{"seat_id": seatID}
				addGiven(seat, object{"ticket_type": ticketType})
				seats = append(seats, seat)
			}
			night["seats"] = seats
		}
		nights = append(nights, night)
	}
	return nights
}

type dryRunFlag struct {
	DryRun bool `env:"-" help:"Only show what would be charged, refunded and kept."`
}

// printPreview prints a dry run. Covered is money that the buyer already has back through a chargeback.
func printPreview(t *cli.Term, p *ledger.Preview) {
	t.Line("nothing was changed")
	printUnlessZero(t, "due", p.Due, p.Currency)
	printUnlessZero(t, "refund", p.Refund, p.Currency)
	printIncludedTax(t, p.Tax, p.Currency)
	for _, r := range p.Refunds {
		t.Field("of it "+r.Method, inCurrency(r.Amount, p.Currency)+", "+refundRoute(r))
	}
	printUnlessZero(t, "charged back instead", p.Covered, p.Currency)
	printUnlessZero(t, "kept", p.Kept, p.Currency)
	printUnlessZero(t, "of it fees", p.Fees, p.Currency)
	printRates(t, "change of tax", p.TaxChange, p.Currency)
}

func refundRoute(r ledger.PaymentRefund) string {
	switch {
	case r.OnHold:
		return "on hold until its dispute is decided"
	case r.ByHand:
		return "for you to pay out"
	}
	return "refunded by the provider"
}

type bookingsReissueCmd struct {
	Booking string `arg:"" placeholder:"BOOKING" help:"The booking (book_…). Without --ticket and --night, all of its tickets are reissued."`
	ticketFlag
	nightFlag
	client.WriteFlags
}

func (c *bookingsReissueCmd) Run(ctx context.Context, t *cli.Term) error {
	body := onlyGiven(object{"ticket_ids": c.Ticket, "event_ids": c.Night})
	return client.Show(ctx, t, c, client.Post(client.BookingPath(c.Booking)+"/reissue", body), printBooking)
}

type movedBooking struct {
	engine.Booking
	Payment *engine.HoldPayment // the payment of the price difference, while it is pending
}

func printMove(t *cli.Term, b *movedBooking) {
	if b.Payment != nil {
		t.Line("%s keeps its seats until the payment has succeeded: %s", b.BookingID, placesText(b.SeatIDs, b.Areas))
		return
	}
	printBooking(t, &b.Booking)
}
