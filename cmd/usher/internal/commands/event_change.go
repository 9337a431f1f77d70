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

// This file implements usher event change. The flags become one JSON patch, in which null removes a setting. The patch goes to one
// event or, if the series flags select several nights (events of the same series), to each of them.

// eventChangeCmd changes an event's settings with PATCH /v1/events/{event_id}.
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
	guaranteeFlag
	seriesFlags
	client.WriteFlags
}

// AfterApply is called by kong, the command-line library, after parsing. A script may have exported the variables USHER_ROOM_… for
// usher event create, and they must not change a waiting room by accident. AfterApply therefore discards their values, unless
// --waiting-room is set or a flag --room-… was given.
func (c *eventChangeCmd) AfterApply(k *kong.Context) error {
	isRoomFlag := func(p *kong.Path) bool { return p.Flag != nil && strings.HasPrefix(p.Flag.Name, "room-") }
	if c.WaitingRoom == "" && !slices.ContainsFunc(k.Path, isRoomFlag) {
		c.roomFlags = roomFlags{}
	}
	return nil
}

// Run changes the event.
func (c *eventChangeCmd) Run(ctx context.Context, t *cli.Term) error {
	// Build the patch. Prices that were typed without a currency get the currency of the event.
	c.Price = client.InCurrencyOf(ctx, c, client.EventPath(c.Event)).Prices(c.Price)
	change, err := c.change()
	if err != nil {
		return err
	}

	// Warn of prices that look mistyped. For a single event, the callback below does that. For several nights, showChange prints a
	// table instead of calling the callback, so warn here. Given an empty event, printWarnings checks only the prices.
	if c.several() {
		printWarnings(t, new(engine.Event), c.Price)
	}

	// Send the patch. The response's field MailTo says which of the event's buyers get mail. The callback saves it, so that the note
	// about mail below can be left out if nobody gets any.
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

// noteMail says that a change of the event's start is mailed to its buyers, if the server sends mail.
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

// change returns the body of the request: --settings, then a null for each --remove, and then the other flags. It checks only what
// the server cannot check.
func (c *eventChangeCmd) change() (object, error) {
	change, err := parseSettings(c.Settings)
	if err != nil {
		return nil, err
	}

	// --remove names a whole setting, or one entry of a setting as SETTING.ENTRY.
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

	// c.Override, from guaranteeFlag, takes places even if a waiting room has promised them to admitted buyers. addSettings adds the
	// flags of the embedded settingFlags, and addRoom those of roomFlags.
	addGiven(change, object{"timezone": c.Timezone, "if_version": c.IfVersion, "override": c.Override})
	if err := cmp.Or(c.addSettings(change, c.EventDate), c.addRoom(change, c.WaitingRoom)); err != nil {
		return nil, err
	}
	if len(change) == 0 {
		return nil, errors.New("nothing to change: give at least one setting, e.g. --name")
	}
	return change, nil
}
