package commands

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
)

type areaFlag struct {
	Area []string `sep:"none" env:"-" placeholder:"AREA=N" help:"Places in a standing area, e.g. pit=2. Repeatable."`
}

func (f *areaFlag) areas() (areas []engine.AreaRequest, err error) {
	places, err := cli.Counts(f.Area, "--area AREA=N, e.g. pit=2")
	for _, id := range slices.Sorted(maps.Keys(places)) {
		areas = append(areas, engine.AreaRequest{AreaID: id, Quantity: places[id]})
	}
	return areas, err
}

type ticketFlag struct {
	Ticket []string `env:"-" placeholder:"TICKET" help:"A ticket of the booking (tkt_…), as usher tickets show --ids prints it. Repeatable."`
}

type nightFlag struct {
	Night []string `env:"-" placeholder:"ID" help:"Only this event of a booking for several nights. Repeatable."`
}

type overrideFlag struct {
	Override bool `env:"-" help:"Make the change even if it breaks a limit, a waiting room's guarantee, a ticket rule, a table that is sold whole or the event's setting for resale, or is for a night that is over."`
}

type someSeats struct {
	Booking string   `arg:"" placeholder:"BOOKING" help:"The booking (book_…)."`
	Seats   []string `arg:"" optional:"" placeholder:"SEAT" help:"Some of its seats. Without seats, --area, --ticket and --night: the whole booking."`
	areaFlag
	ticketFlag
	nightFlag
	overrideFlag
}

func (s *someSeats) body() (object, error) {
	areas, err := s.areas()
	return onlyGiven(object{"seat_ids": s.Seats, "areas": areas, "ticket_ids": s.Ticket, "event_ids": s.Night, "override": s.Override}), err
}

func placesText(seats []string, areas []engine.AreaRequest) string {
	words := slices.Clone(seats)
	for _, a := range areas {
		words = append(words, fmt.Sprintf("%d × %s", a.Quantity, a.AreaID))
	}
	return strings.Join(words, ", ")
}
