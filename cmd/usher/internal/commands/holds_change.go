package commands

import (
	"context"
	"errors"
	"net/url"
	"slices"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
)

type holdsChangeCmd struct {
	Hold     string   `arg:"" placeholder:"HOLD" help:"The hold (hold_…)."`
	Seats    []string `arg:"" optional:"" placeholder:"SEAT[=TYPE]" help:"All seats that the hold is to have. The hold keeps its ticket types, unless you name one: then seats without a type, and SEAT=, have the base price. Default: it keeps its seats."`
	NoSeats  bool     `help:"Drop all seats, and keep only places in areas and the seats that --best finds."`
	Best     int      `env:"-" placeholder:"N" help:"Add the N best available seats."`
	Category string   `env:"-" placeholder:"NAME" help:"The category of the best seats. Default: any."`
	areaFlag
	TicketType []string `sep:"none" placeholder:"TYPE=N" help:"How many of the best seats, or else of the places of the only --area, are of a ticket type, e.g. child=1 or child=0. Repeatable. Default: the hold keeps its types."`
	NoAreas    bool     `help:"Drop all places in areas. With --area, the hold has only the places that it names."`
	Voucher    string   `xor:"voucher" placeholder:"CODE" help:"The code of a voucher."`
	NoVoucher  bool     `xor:"voucher" help:"Remove the voucher."`
	Reprice    bool     `help:"Take the current prices, even if they have risen. Giving seats back does not need this."`
	ChannelKey string   `placeholder:"KEY" help:"The key of a channel, for the seats that are added."`
	counterFlags
	guaranteeFlag
	AllFees bool `env:"-" help:"Charge the fees that were waived. Implies --counter. --waive-fee also charges all that it does not name."`
	client.WriteFlags
}

// Run reads the hold first, for its fencing token.
func (c *holdsChangeCmd) Run(ctx context.Context, t *cli.Term) error {
	body, err := c.request()
	if err != nil {
		return err
	}
	var hold engine.Hold
	if _, err := client.Send(ctx, c.ServerFlag, client.Get(client.HoldPath(c.Hold)), &hold); err != nil {
		return err
	}

	// --all-fees and --override need the counter's routes.
	c.Counter = c.Counter || c.AllFees || c.Override
	body["fencing_token"] = hold.FencingToken
	return client.Show(ctx, t, c, client.Patch(c.path("/reservations/"+url.PathEscape(c.Hold)), body), printPricedHold)
}

// request returns the body. A missing field stays unchanged, and an empty list removes everything.
func (c *holdsChangeCmd) request() (object, error) {
	areas, err := c.areas()
	if err != nil {
		return nil, err
	}
	types, err := cli.Counts(c.TicketType, "--ticket-type TYPE=N, e.g. child=1")
	typesAreForArea := len(types) > 0 && c.Best == 0 // with --best, --ticket-type applies to the best seats
	switch {
	case err != nil:
		return nil, err
	case c.Category != "" && c.Best == 0:
		return nil, errors.New("--category needs --best")
	case typesAreForArea && len(areas) != 1:
		return nil, errors.New("--ticket-type needs exactly one --area, or --best: give a seat its type as SEAT=TYPE")
	case c.NoSeats && len(c.Seats) > 0:
		return nil, errors.New("name seats or give --no-seats, not both")
	}

	// Appending to an empty slice encodes an empty list as [] and not as null.
	body := object{}
	if slices.ContainsFunc(c.Seats, func(seat string) bool { return strings.Contains(seat, "=") }) {
		body["seats"] = seatRequests(c.Seats)
	} else if len(c.Seats) > 0 || c.NoSeats {
		body["seat_ids"] = append([]string{}, c.Seats...)
	}
	if c.Best != 0 {
		body["best"] = bestRequest{c.Best, c.Category, types}
	}
	if typesAreForArea {
		body["areas"] = []object{{"area_id": areas[0].AreaID, "quantity": areas[0].Quantity, "ticket_types": types}}
	} else if len(areas) > 0 || c.NoAreas {
		body["areas"] = append([]engine.AreaRequest{}, areas...)
	}
	if c.Voucher != "" || c.NoVoucher {
		body["voucher"] = c.Voucher
	}
	addGiven(body, object{"override": c.Override})
	if len(c.WaiveFee) > 0 || c.AllFees {
		body["waive_fees"] = append([]string{}, c.WaiveFee...)
	}
	if c.Reprice {
		body["reprice"] = true
	}
	if len(body) == 0 {
		return nil, errors.New("nothing to change: name the seats, or use --best, --area, --voucher or --waive-fee")
	}
	addGiven(body, object{"channel_key": c.ChannelKey})
	return body, nil
}
