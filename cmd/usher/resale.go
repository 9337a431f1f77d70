package main

import (
	"cmp"
	"context"
	"net/http"

	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/term"
	"github.com/usherhq/usher/engine"
)

// resaleCmd groups the commands for tickets that buyers give back.
type resaleCmd struct {
	GiveBack resaleGiveBackCmd `cmd:"" help:"Put seats of a booking on sale again. Their money goes back when they are sold."`
	Show     resaleShowCmd     `cmd:"" help:"Tell which of the seats that a booking gave back are sold."`
	TakeBack resaleTakeBackCmd `cmd:"" help:"Return seats to their booking that nobody has bought."`
}

type resaleGiveBackCmd struct {
	someSeats
	writeFlags
}

// Run puts the seats on sale, all or none.
func (c *resaleGiveBackCmd) Run(ctx context.Context, t *term.Term) error {
	body, err := c.body()
	if err != nil {
		return err
	}
	return askResale(ctx, t, c, c.JSON, http.MethodPost, bookingPath(c.Booking)+"/resale", body)
}

type resaleShowCmd struct {
	Booking string `arg:"" placeholder:"BOOKING" help:"The booking (book_…)."`
	readFlags
}

// Run prints a line for each seat and place.
func (c *resaleShowCmd) Run(ctx context.Context, t *term.Term) error {
	return askResale(ctx, t, c, c.JSON, http.MethodGet, bookingPath(c.Booking)+"/resale", nil)
}

type resaleTakeBackCmd struct {
	Booking string `arg:"" placeholder:"BOOKING" help:"The booking (book_…)."`
	Seat    string `arg:"" optional:"" placeholder:"SEAT" help:"One seat. Without it and --area: all that is not sold."`
	Area    string `env:"-" placeholder:"AREA" help:"One place in this standing area."`
	writeFlags
}

// Run takes the seats off sale.
func (c *resaleTakeBackCmd) Run(ctx context.Context, t *term.Term) error {
	which := query(map[string]string{"seat_id": c.Seat, "area_id": c.Area})
	return askResale(ctx, t, c, c.JSON, http.MethodDelete, bookingPath(c.Booking)+"/resale"+which, nil)
}

// askResale makes a call whose answer is what a booking has given back, and prints that.
func askResale(ctx context.Context, t *term.Term, f caller, asJSON bool, method, path string, body any) error {
	var r engine.Resale
	raw, err := ask(ctx, f, method, path, body, &r)
	if err != nil {
		return err
	}
	if asJSON {
		return t.RawJSON(raw)
	}
	l := client.List{None: "This booking has given nothing back.", Header: "SEAT\tSTATUS\tAMOUNT\tSINCE"}
	for _, it := range r.Items {
		l.Rows = append(l.Rows, cells(cmp.Or(it.SeatID, it.AreaID), string(it.Status), moneyText(it.Amount), cmp.Or(timeText(it.EndedAt), timeText(it.GivenAt))))
	}
	return l.Print(t)
}
