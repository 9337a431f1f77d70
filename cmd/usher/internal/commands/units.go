package commands

import (
	"context"
	"fmt"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
)

type bookingsAssignCmd struct {
	Booking  string   `arg:"" placeholder:"BOOKING" help:"The stay (book_…). It must include the current night."`
	Units    []string `arg:"" optional:"" placeholder:"UNIT" help:"All units that it is to have. Without any, it keeps its units, and its other places get free ones."`
	Exclude  []string `placeholder:"UNIT" help:"Units that it must not get or keep, such as rooms that are not ready."`
	Unassign bool     `help:"Take back all its units."`
	client.WriteFlags
}

func (c *bookingsAssignCmd) Run(ctx context.Context, t *cli.Term) error {
	body := onlyGiven(object{"units": c.Units, "exclude": c.Exclude, "unassign": c.Unassign})
	return client.Show(ctx, t, c, client.Post(client.BookingPath(c.Booking)+"/assign", body), printBooking)
}

func printUnits(t *cli.Term, b *engine.Booking) {
	for _, u := range b.Units {
		t.Field("unit", fmt.Sprintf("%s, %s through %s", u.Unit, u.EventIDs[0], u.EventIDs[len(u.EventIDs)-1]))
	}
}

type eventUnitsCmd struct {
	Event string `arg:"" placeholder:"EVENT" help:"The night."`
	client.ReadFlags
}

func (c *eventUnitsCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Get(client.EventPath(c.Event)+"/units"), func(t *cli.Term, night *engine.NightUnits) {
		table := cli.Table{Empty: "The event has no units.", Header: "UNIT\tAREA\tBOOKING"}
		for _, u := range night.Units {
			table.Add(u.Unit, u.AreaID, u.BookingID)
		}
		for _, u := range night.Unassigned {
			table.Add(fmt.Sprint(u.Quantity, " unassigned"), u.AreaID, u.BookingID)
		}
		table.Print(t)
	})
}
