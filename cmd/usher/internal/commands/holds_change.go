package commands

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
)

// holdsChangeCmd is usher holds change. It changes the seats, standing places, ticket types, voucher or fees of an unpaid hold.
type holdsChangeCmd struct {
	Hold     string   `arg:"" placeholder:"HOLD" help:"The hold (hold_…)."`
	Seats    []string `arg:"" optional:"" placeholder:"SEAT[=TYPE]" help:"All seats that the hold is to have, each with its ticket type if it has one. If you only leave some out, the others keep their types. Default: it keeps its seats."`
	NoSeats  bool     `help:"Drop all seats, and keep only places in areas and the seats that --best finds."`
	Best     int      `env:"-" placeholder:"N" help:"Add the N best available seats."`
	Category string   `env:"-" placeholder:"NAME" help:"The category of the best seats. Default: any."`
	areaFlag
	TicketType []string `sep:"none" placeholder:"TYPE=N" help:"How many of the best seats, or else of the places of the only --area, are of a ticket type, e.g. child=1. Repeatable."`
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

// Run replaces the hold, and prints the new one. It reads the hold first, for its current places and for the fencing token, which
// the server demands as proof that the caller's view is not stale.
func (c *holdsChangeCmd) Run(ctx context.Context, t *cli.Term) error {
	body, err := c.request()
	if err != nil {
		return err
	}
	var hold pricedHold
	if _, err := client.Send(ctx, c.ServerFlag, client.Get(client.HoldPath(c.Hold)), &hold); err != nil {
		return err
	}
	if err := c.keepTypes(body, &hold); err != nil {
		return err
	}

	// c.Counter, from counterFlags, makes c.path choose the routes below /v1/counter, which are for box office staff. --all-fees needs
	// those routes, and so does --override, which takes places that a waiting room has promised to admitted buyers.
	c.Counter = c.Counter || c.AllFees || c.Override
	body["fencing_token"] = hold.FencingToken
	return client.Show(ctx, t, c, client.Patch(c.path("/reservations/"+url.PathEscape(c.Hold)), body), printPricedHold)
}

// request returns the body of the request. A field that is left out stays unchanged, while an empty list removes everything.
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

	// Lists are appended to an empty slice, so that an empty list is encoded as [] and not as null.
	body := object{}
	if len(c.Seats) > 0 || c.NoSeats {
		body["seats"] = append([]seatRequest{}, seatRequests(c.Seats)...)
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

// keepTypes rewrites a request that only removes seats or places from the hold, so that the remaining places keep their ticket types.
// Otherwise a place that the request names without a type would get the base price. It leaves any other request unchanged. It fails if
// an area shrinks and it is unclear which of its ticket types should stay.
func (c *holdsChangeCmd) keepTypes(body object, hold *pricedHold) error {
	areas, _ := c.areas() // the method request has already reported any error

	// A seat that is given as SEAT=TYPE never equals a held seat's id, so it counts as new too.
	isNew := func(seat string) bool { return !slices.Contains(hold.SeatIDs, seat) }
	if len(c.TicketType) > 0 || c.Best != 0 || slices.ContainsFunc(c.Seats, isNew) {
		return nil
	}

	// Work out which ticket types stay in each area that the request names.
	var typedAreas []object
	shrinksAnArea := false
	for _, wanted := range areas {
		held := typesInArea(hold, wanted.AreaID)
		if wanted.Quantity > len(held) { // the request adds places
			return nil
		}
		if wanted.Quantity < len(held) {
			shrinksAnArea = true
		}
		area, err := areaWithTypes(wanted, held)
		if err != nil {
			return err
		}
		typedAreas = append(typedAreas, area)
	}

	// Leave the request alone if it removes nothing.
	dropsAllAreas := c.NoAreas && len(hold.Areas) > 0
	dropsSomeAreas := len(areas) > 0 && len(areas) < len(hold.Areas)
	dropsStandingPlaces := shrinksAnArea || dropsAllAreas || dropsSomeAreas
	dropsSeats := body["seats"] != nil && len(c.Seats) < len(hold.SeatIDs)
	if !dropsStandingPlaces && !dropsSeats {
		return nil
	}

	// Name the areas with their types. Name the seats by id alone, which keeps their types.
	if len(typedAreas) > 0 {
		body["areas"] = typedAreas
	}
	if len(c.Seats) > 0 {
		delete(body, "seats")
		body["seat_ids"] = c.Seats
	}
	return nil
}

// basePrice is the ticket type of a place that has none.
const basePrice = ""

// typesInArea returns the ticket type of each place that a hold has in a standing area.
func typesInArea(hold *pricedHold, areaID string) (types []string) {
	for _, place := range hold.Breakdown.Places {
		if place.AreaID == areaID {
			types = append(types, place.TicketType)
		}
	}
	return types
}

// areaWithTypes returns the request's entry for an area that shrinks or keeps its size, with the ticket types of the places that stay.
// held has the type of each place that the hold has there now.
func areaWithTypes(wanted engine.AreaRequest, held []string) (object, error) {
	area := object{"area_id": wanted.AreaID, "quantity": wanted.Quantity}

	// Count the held places by type, up to the new quantity.
	countByType := map[string]int{}
	for _, ticketType := range held {
		countByType[ticketType] = min(countByType[ticketType]+1, wanted.Quantity)
	}
	if wanted.Quantity < len(held) {
		if countByType[basePrice] == wanted.Quantity { // there are enough places at the base price, so keep only those
			return area, nil
		}
		if len(countByType) > 1 {
			return nil, fmt.Errorf("%s has tickets of several types: say with --ticket-type which of them stay", wanted.AreaID)
		}
	}
	delete(countByType, basePrice) // places that are not listed get the base price
	if len(countByType) > 0 {
		area["ticket_types"] = countByType
	}
	return area, nil
}
