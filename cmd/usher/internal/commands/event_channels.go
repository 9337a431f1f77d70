package commands

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
)

type channelFlags struct {
	Channel      []string `sep:"none" env:"-" placeholder:"NAME=SECTION" help:"Reserve a section for buyers who have the channel's key, e.g. fanclub=Balcony. Repeatable. The sections replace all seats that the channel had."`
	ChannelKey   []string `sep:"none" env:"-" placeholder:"NAME=KEY" help:"The key of a channel, 8 to 128 characters. A new channel needs one. Repeatable."`
	Presale      []string `sep:"none" env:"-" placeholder:"NAME=TIME" help:"When a channel's presale begins, e.g. 'fanclub=2026-11-28 10:00'. NAME= removes the presale. Repeatable."`
	PresaleUntil []string `sep:"none" env:"-" placeholder:"NAME=TIME" help:"When it ends, if that is before the general sale begins. NAME= removes the end. Repeatable."`
	PresaleSeats []string `sep:"none" env:"-" placeholder:"NAME=own|all" help:"Whether it has only the channel's seats, or also those of the general sale (own). Repeatable."`
}

func (f *channelFlags) addChannels(body object) error {
	sections := map[string][]string{}
	for _, text := range f.Channel {
		name, section, ok := strings.Cut(text, "=")
		if !ok {
			return fmt.Errorf("%q: want --channel NAME=SECTION, e.g. fanclub=Balcony", text)
		}
		sections[name] = append(sections[name], section)
		nestedObject(nestedObject(body, "channels"), name)["sections"] = sections[name]
	}
	for _, text := range f.ChannelKey {
		name, key, ok := strings.Cut(text, "=")
		if !ok {
			return errors.New("want --channel-key NAME=KEY, with the channel's name before the key")
		}
		nestedObject(nestedObject(body, "channels"), name)["key"] = key
	}
	return nil
}

// addPresales adds the presales to body. An empty time becomes null, which removes the end or the whole presale.
func (f *channelFlags) addPresales(body object) error {
	from, errFrom := cli.Pairs(f.Presale, "--presale NAME=TIME, e.g. 'fanclub=2026-11-28 10:00'")
	until, errUntil := cli.Pairs(f.PresaleUntil, "--presale-until NAME=TIME, e.g. 'fanclub=2026-11-30 18:00'")
	seats, errSeats := cli.Pairs(f.PresaleSeats, "--presale-seats NAME=own or NAME=all")

	channel := func(name string) object { return nestedObject(nestedObject(body, "channels"), name) }
	presale := func(name string) object { return nestedObject(channel(name), "presale") }
	for name, which := range seats {
		if which != "own" && which != "all" {
			return fmt.Errorf("--presale-seats %s=%s: want own or all", name, which)
		}
		presale(name)["all_seats"] = which == "all"
	}
	for name, at := range until {
		presale(name)["until"] = at
		if at == "" {
			presale(name)["until"] = nil
		}
	}

	// --presale comes last, so that removing a presale also discards what the other two flags have set.
	for name, at := range from {
		presale(name)["from"] = at
		if at == "" {
			channel(name)["presale"] = nil
		}
	}
	return cmp.Or(errFrom, errUntil, errSeats)
}

func printChannels(t *cli.Term, e *engine.Event) {
	for _, name := range slices.Sorted(maps.Keys(e.Channels)) {
		t.Line("channel %s has %s, %d of them free", name, cli.Counted(e.Channels[name].Total, "seat"), e.Channels[name].Available)
	}
}

// presaleWords returns a line for each presale, or only the first one's start if the server hides them from the caller.
func presaleWords(e *engine.Event) (lines []string) {
	for _, name := range slices.Sorted(maps.Keys(e.Presales)) {
		p := e.Presales[name]
		seats := "its own seats"
		if p.AllSeats {
			seats = "all seats"
		}
		lines = append(lines, fmt.Sprintf("for %s: %s", name, cli.Joined(seats, periodWords(e, p.From, p.Until))))
	}
	if lines == nil && e.PresaleAt != nil {
		return []string{"from " + cli.Time(e.Local(*e.PresaleAt))}
	}
	return lines
}
