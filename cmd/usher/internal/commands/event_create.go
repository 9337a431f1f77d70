package commands

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
)

type eventCreateCmd struct {
	VenueID     string `required:"" placeholder:"ID" help:"The venue, e.g. wembley."`
	EventDate   string `required:"" placeholder:"YYYY-MM-DD" help:"The date at the venue."`
	Timezone    string `placeholder:"ZONE" help:"IANA name of the venue's time zone. Without it: that of the venue's other events, or UTC for its first."`
	ChartID     string `placeholder:"ID" help:"Id of the seat map. See usher chart import. Required, except with --room-standalone."`
	Series      string `placeholder:"ID" help:"Id that joins events to a series, e.g. the nights of a tour."`
	Strategy    string `placeholder:"NAME" help:"Allocation pattern for claims that do not name one: direct, skip_locked, optimistic, lease, queue or auto (direct)."`
	IDSuffix    int    `env:"-" placeholder:"N" help:"Append _N to the time in the event's id, 2 to 99. Needed at the old date and time of a postponed or cancelled event."`
	Unpublished bool   `env:"-" help:"Hide the event from everybody without a key for it, until usher event change --publish."`
	settingFlags
	WaitingRoom        string `placeholder:"MAX,PER-MINUTE" help:"Put a waiting room in front of the sale. It admits at most MAX people at once, and PER-MINUTE new ones a minute, e.g. 5000,1200."`
	WithoutWaitingRoom bool   `env:"-" help:"Keep the event out of the waiting room of its series, which it joins otherwise."`
	roomFlags          `embed:"" prefix:"room-"`
	cli.JSONFlag
	client.ServerChange
}

func (c *eventCreateCmd) Validate() error {
	switch {
	case c.VenueID == "": // kong's own check of the required flags reports the error
		return nil
	case c.Standalone:
		return nil
	case c.ChartID == "" && c.Settings == "": // the JSON of --settings may name the chart instead
		return errors.New("missing flags: --chart-id=ID")
	}
	return nil
}

func (c *eventCreateCmd) Run(ctx context.Context, t *cli.Term) error {
	server, err := c.API()
	if err != nil {
		return err
	}
	body, err := c.body()
	if err != nil {
		return err
	}
	return client.Show(ctx, t, c, client.Post("/v1/events", body), func(t *cli.Term, e *engine.Event) {
		if isStandalone(e) {
			t.Printf("event %s created: %s\n", e.EventID, standaloneWords)
			printRoomSettings(t, e)
			t.Printf("queue %s/?event=%s\n", server.Name(), e.EventID)
			return
		}
		// The event is shown as the server understood it, so that an error is noticed before anybody buys.
		t.Printf("event %s created: %s, starts %s, %s\n", e.EventID, sizeWords(e), cli.Time(e.Local(e.StartsAt)), saleWords(e, time.Now()))
		if e.WaitingRoom != nil && body["waiting_room"] == nil {
			t.Line("joins the waiting room of series %s", e.Series)
		}
		printSettings(t, e, c.Price)
		t.Printf("seat map %s/?event=%s\n", server.Name(), e.EventID)
		t.Printf("%s/v1/events/%s\n", server.Name(), e.EventID)
	})
}

func sizeWords(e *engine.Event) string {
	if e.Seats.Total > 0 {
		return fmt.Sprintf("%d seats", e.Seats.Total)
	}
	places := 0
	for _, a := range e.Areas {
		places += a.Capacity
	}
	return cli.Counted(places, "standing place")
}

func (c *eventCreateCmd) body() (object, error) {
	body, err := parseSettings(c.Settings)
	if err != nil {
		return nil, err
	}
	addGiven(body, object{"venue_id": c.VenueID, "timezone": c.Timezone, "chart_id": c.ChartID, "series": c.Series, "strategy": c.Strategy})
	addGiven(body, object{"id_suffix": c.IDSuffix, "unpublished": c.Unpublished, "without_waiting_room": c.WithoutWaitingRoom})
	if c.WaitingRoom == "" && !c.Standalone && c.roomFlags.isGiven() {
		return nil, errors.New("--room-… needs --waiting-room")
	}
	return body, cmp.Or(c.addSettings(body, c.EventDate), c.addRoom(body, c.WaitingRoom))
}
