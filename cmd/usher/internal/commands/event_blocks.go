package commands

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

type seatsAndPlaces struct {
	Event string   `arg:"" placeholder:"ID" help:"The event."`
	Seats []string `arg:"" optional:"" placeholder:"SEAT" help:"Seats, by their ids."`
	Area  []string `sep:"none" env:"-" placeholder:"AREA=N" help:"Places in a standing area, e.g. pit=20. Repeatable."`
	seriesFlags
	client.WriteFlags
}

// request posts the seats and places with fields, whose empty values are left out.
func (s *seatsAndPlaces) request(fields object) (client.Request, error) {
	if len(s.Seats)+len(s.Area) == 0 {
		return client.Request{}, errors.New("name some seats, or places with --area")
	}
	areas, err := (&areaFlag{s.Area}).areas()
	body := addGiven(onlyGiven(fields), object{"seat_ids": s.Seats, "areas": areas})
	return client.Post(client.EventPath(s.Event)+"/seats", body), err
}

func (s *seatsAndPlaces) send(ctx context.Context, t *cli.Term, request client.Request, print func(*cli.Term, *engine.BlockResult)) error {
	send := func() error { return showChange(ctx, t, s, s.seriesFlags, s.Event, request, print) }
	if len(s.Area) > 0 && !s.DryRun {
		return countOnce(&s.WriteFlags, send)
	}
	return send()
}

type eventBlockCmd struct {
	seatsAndPlaces
	guaranteeFlag
	guessableFlag
	Channel    string `env:"-" placeholder:"NAME" help:"Keep them for the buyers of this channel, in place of blocking them for everybody."`
	ChannelKey string `env:"-" placeholder:"KEY" help:"The key that the channel's buyers must send. Required for a new channel."`
	Until      string `env:"-" placeholder:"TIME" help:"When they go on general sale by themselves, at the venue, e.g. '2030-04-24 12:00'. Default: never."`
	ShiftUntil bool   `env:"-" help:"With a choice of nights: --until is meant for this event, and each night's block ends as long before its start."`
}

func (c *eventBlockCmd) Run(ctx context.Context, t *cli.Term) error {
	action := "block"
	if c.Channel+c.ChannelKey != "" {
		action = "allot"
	}
	request, err := c.request(object{"action": action, "channel": c.Channel, "channel_key": c.ChannelKey, "until": c.Until, "override": c.Override, "allow_guessable": c.AllowGuessable, "reason": c.Reason})
	if err != nil {
		return err
	}

	request.Path = client.Query{"shift_until": client.IfSet(c.ShiftUntil && c.several())}.On(request.Path)
	return c.send(ctx, t, request, func(t *cli.Term, res *engine.BlockResult) {
		t.Line("%d taken off general sale", res.Changed)
		if res.Warning != "" {
			t.Warn([]chart.Problem{{Where: "waiting_room.guarantee", Problem: res.Warning}})
		}
	})
}

type eventUnblockCmd struct {
	seatsAndPlaces
	Channel string `env:"-" placeholder:"NAME" help:"With --area: places of this channel. Default: blocked places."`
}

func (c *eventUnblockCmd) Run(ctx context.Context, t *cli.Term) error {
	request, err := c.request(object{"action": "unblock", "channel": c.Channel, "reason": c.Reason})
	if err != nil {
		return err
	}
	return c.send(ctx, t, request, func(t *cli.Term, res *engine.BlockResult) { t.Line("%d put on general sale", res.Changed) })
}

type eventBlocksCmd struct {
	Event string `arg:"" placeholder:"ID" help:"The event."`
	client.ReadFlags
}

const listedSeats = 8

func (c *eventBlocksCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Get(client.EventPath(c.Event)+"/blocks"), func(t *cli.Term, list *engine.BlockList) {
		table := cli.Table{Empty: "Everything is on general sale.", Header: "CHANNEL\tREASON\tUNTIL\tSEATS AND PLACES"}
		for _, block := range list.Items {
			places := block.SeatIDs
			if len(places) > listedSeats {
				places = append(places[:listedSeats], fmt.Sprintf("%d more", len(places)-listedSeats))
			}
			for _, a := range block.Areas {
				places = append(places, fmt.Sprintf("%d × %s", a.Quantity, a.AreaID))
			}
			var until time.Time
			if block.Until != nil {
				until = *block.Until
			}
			table.Add(block.Channel, block.Reason, t.Time(c.Event, until), strings.Join(places, ", "))
		}
		table.Print(t)
	})
}
