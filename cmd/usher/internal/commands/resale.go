package commands

import (
	"cmp"
	"context"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
)

type ResaleCmd struct {
	GiveBack resaleGiveBackCmd `cmd:"" help:"Offer seats of a booking for resale. They are refunded when they are sold."`
	Show     resaleShowCmd     `cmd:"" help:"Show which of a booking's resale seats are sold."`
	TakeBack resaleTakeBackCmd `cmd:"" help:"Withdraw unsold seats from resale."`
}

type resaleGiveBackCmd struct {
	someSeats
	client.WriteFlags
}

// Run puts the seats on sale, all or none.
func (c *resaleGiveBackCmd) Run(ctx context.Context, t *cli.Term) error {
	body, err := c.body()
	if err != nil {
		return err
	}
	giveBack := func() error {
		return client.Show(ctx, t, c, client.Post(client.BookingPath(c.Booking)+"/resale", body), resalePrinter(ctx, c.ServerFlag))
	}
	if len(c.Area) > 0 {
		return countOnce(&c.WriteFlags, giveBack)
	}
	return giveBack()
}

type resaleShowCmd struct {
	Booking string `arg:"" placeholder:"BOOKING" help:"The booking (book_…)."`
	client.ReadFlags
}

func (c *resaleShowCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Get(client.BookingPath(c.Booking)+"/resale"), resalePrinter(ctx, c.ServerFlag))
}

type resaleTakeBackCmd struct {
	Booking string `arg:"" placeholder:"BOOKING" help:"The booking (book_…)."`
	Seat    string `arg:"" optional:"" placeholder:"SEAT" help:"One seat. Without it and --area: all unsold seats."`
	Area    string `env:"-" placeholder:"AREA" help:"One place in this standing area."`
	Ticket  string `env:"-" placeholder:"TICKET" help:"One ticket, by the id that it had (tkt_…)."`
	Night   string `env:"-" placeholder:"ID" help:"Only this event of a booking for several nights."`
	overrideFlag
	client.WriteFlags
}

func (c *resaleTakeBackCmd) Run(ctx context.Context, t *cli.Term) error {
	which := client.Query{"seat_id": c.Seat, "area_id": c.Area, "ticket_id": c.Ticket, "event_id": c.Night, "override": client.IfSet(c.Override)}
	takeBack := func() error {
		return client.Show(ctx, t, c, client.Delete(which.On(client.BookingPath(c.Booking)+"/resale")), resalePrinter(ctx, c.ServerFlag))
	}
	if c.Area != "" {
		return countOnce(&c.WriteFlags, takeBack)
	}
	return takeBack()
}

// resalePrinter reads the booking for its event's time zone.
func resalePrinter(ctx context.Context, server client.ServerFlag) func(*cli.Term, *engine.Resale) {
	return func(t *cli.Term, r *engine.Resale) {
		t.Warn(r.Warnings)
		var b engine.Booking
		_, _ = client.Send(ctx, server, client.Get(client.BookingPath(r.BookingID)), &b) // without it, times are in UTC
		printResale(t, r, b.EventID)
	}
}

func printResale(t *cli.Term, r *engine.Resale, eventID string) {
	table := cli.Table{Empty: "This booking has no seats in resale.", Header: "SEAT\tSTATUS\tAMOUNT\tSINCE"}
	for _, it := range r.Items {
		table.Add(cli.Joined(it.EventID, cmp.Or(it.SeatID, it.AreaID)), it.Status, cli.MoneyText(it.Amount), t.Time(eventID, cmp.Or(it.EndedAt, it.GivenAt)))
	}
	table.Print(t)
}
