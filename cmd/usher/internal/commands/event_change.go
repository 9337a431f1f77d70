package commands

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
)

type eventChangeCmd struct {
	Event     string `arg:"" placeholder:"ID" help:"The event. Settings without a flag are unchanged."`
	EventDate string `placeholder:"YYYY-MM-DD" help:"Postpone it to this date. Its id stays."`
	Timezone  string `env:"-" placeholder:"ZONE" help:"Correct its time zone, e.g. Europe/Berlin. Its date and show time stay."`
	settingFlags
	Publish     bool     `env:"-" xor:"published" help:"Show an unpublished event to everybody."`
	Unpublish   bool     `env:"-" xor:"published" help:"Hide the event from everybody without a key for it. Buyers keep their holds and bookings."`
	Remove      []string `sep:"none" placeholder:"SETTING" help:"Remove a setting, e.g. onsale_at, or one entry of it: vouchers.SUMMER. Repeatable."`
	IfVersion   uint32   `placeholder:"N" help:"Change nothing unless the event's settings_version is N."`
	WaitingRoom string   `env:"-" placeholder:"MAX,PER-MINUTE" help:"Add a waiting room, also during the sale, e.g. 5000,1200. Of the --room-… flags, pace, session and return-url can also change one that exists."`
	roomFlags   `embed:"" prefix:"room-"`
	Override    bool `env:"-" help:"Give channels places that the waiting room has promised, or postpone the event although blocks end before its old start."`
	seriesFlags
	client.WriteFlags
}

// AfterApply discards the variables USHER_ROOM_… unless --waiting-room or a flag --room-… is given. A script may have exported
// them for usher event create, and they must not change a waiting room by accident.
func (c *eventChangeCmd) AfterApply(k *kong.Context) error {
	isRoomFlag := func(p *kong.Path) bool { return p.Flag != nil && strings.HasPrefix(p.Flag.Name, "room-") }
	if c.WaitingRoom == "" && !slices.ContainsFunc(k.Path, isRoomFlag) {
		c.roomFlags = roomFlags{}
	}
	return nil
}

func (c *eventChangeCmd) Run(ctx context.Context, t *cli.Term) error {
	c.Price = client.InCurrencyOf(ctx, c, client.EventPath(c.Event)).Prices(c.Price)
	change, err := c.change()
	if err != nil {
		return err
	}

	// For several nights, showChange does not call the callback below, so warn of mistyped prices here.
	if c.several() {
		printWarnings(t, new(engine.Event), c.Price)
	}

	var mailTo engine.MailTo
	err = showChange(ctx, t, c, c.seriesFlags, c.Event, client.Patch(client.EventPath(c.Event), change), func(t *cli.Term, e *engine.Event) {
		t.Printf("event %s changed: settings_version %d\n", e.EventID, e.SettingsVersion)
		if c.EventDate+c.ShowTime+c.Timezone != "" {
			t.Printf("starts %s\n", cli.Time(e.Local(e.StartsAt)))
		}
		printSettings(t, e, c.Price)
		if change["waiting_room"] != nil && e.WaitingRoom != nil {
			printRoomSettings(t, e)
		}
		mailTo = e.MailTo
	})
	if err == nil && mailTo != engine.MailToNobody && !c.JSON {
		c.noteMail(ctx, t, change)
	}
	return err
}

func (c *eventChangeCmd) noteMail(ctx context.Context, t *cli.Term, change object) {
	var news string
	switch {
	case change["event_date"] != nil || change["show_time"] != nil:
		news = "the new date and time"
	case change["timezone"] != nil:
		news = "a corrected calendar entry, unless the event has no show time"
	default:
		return
	}
	var mail struct{ Enabled bool }
	if _, err := client.Send(ctx, c, client.Get("/v1/mail"), &mail); err == nil && mail.Enabled { // an error is ignored, since the event is already changed
		t.Notef("buyers who get mail (see mail_to) are sent %s", news)
	}
}

// change returns a JSON patch of --settings, then a null for each --remove, and then the other flags. It checks only what the
// server cannot check.
func (c *eventChangeCmd) change() (object, error) {
	change, err := parseSettings(c.Settings)
	if err != nil {
		return nil, err
	}

	for _, text := range c.Remove {
		name, entry, nested := strings.Cut(text, ".")
		name = strings.ReplaceAll(name, "-", "_")
		if name == "offsale_before" || name == "offsale_after" { // both flags are for one setting
			name = "offsale_before_seconds"
		}
		if nested {
			nestedObject(change, name)[entry] = nil
		} else {
			change[name] = nil
		}
	}
	if c.Publish || c.Unpublish {
		change["unpublished"] = c.Unpublish
	}

	addGiven(change, object{"timezone": c.Timezone, "if_version": c.IfVersion, "override": c.Override})
	if err := cmp.Or(c.addSettings(change, c.EventDate), c.addRoom(change, c.WaitingRoom)); err != nil {
		return nil, err
	}
	if len(change) == 0 {
		return nil, errors.New("nothing to change: give at least one setting, e.g. --name")
	}
	return change, nil
}
