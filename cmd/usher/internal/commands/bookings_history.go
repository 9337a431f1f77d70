package commands

import (
	"cmp"
	"context"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine/history"
)

type bookingsHistoryCmd struct {
	Booking string `arg:"" placeholder:"BOOKING" help:"The booking (book_…), or its code."`
	client.ReadFlags
}

func (c *bookingsHistoryCmd) Run(ctx context.Context, t *cli.Term) error {
	id, err := bookingID(ctx, c, c.Booking)
	if err != nil {
		return err
	}
	return client.Show(ctx, t, c, client.Get(client.BookingPath(id)+"/history"), func(t *cli.Term, h *history.History) {
		table := cli.Table{Header: "TIME\tWHAT\tSEATS\tPAID\tREFUNDED\tOWED\tKEPT\tBY\tREASON"}
		for _, it := range h.Items {
			places := it.Units
			for _, p := range it.Places {
				places = append(places, cmp.Or(p.SeatID, p.AreaID))
			}
			table.Add(t.Time(h.EventID, it.At), it.Type, strings.Join(places, ", "), cli.MoneyText(it.Paid), cli.MoneyText(it.Refunded), cli.MoneyText(it.Owed), cli.MoneyText(it.Kept), cmp.Or(it.By, it.Door), it.Reason)
		}
		table.Print(t)
	})
}
