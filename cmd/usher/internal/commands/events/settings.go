package events

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/term"
	"github.com/usherhq/usher/cmd/usher/internal/values"
	"github.com/usherhq/usher/engine"
)

// accessFlags say who may buy how many of an event's seats, for a new event and for a change.
type accessFlags struct {
	MinPerClaim int      `placeholder:"N" help:"The fewest seats and places in one hold, 1 to 1000."`
	MaxPerClaim int      `placeholder:"N" help:"The most seats and places in one hold, 1 to 1000."`
	Channel     []string `sep:"none" env:"-" placeholder:"NAME=SECTION" help:"Reserve a section for buyers who have the channel's key, e.g. fanclub=Balcony. Repeatable. The sections replace all seats that the channel had."`
	ChannelKey  []string `sep:"none" env:"-" placeholder:"NAME=KEY" help:"The key of a channel, 8 to 128 characters. A new channel needs one. Repeatable."`
}

// addAccess adds the flags to the body of a request.
func (f *accessFlags) addAccess(body map[string]any) error {
	for name, n := range map[string]int{"min_per_claim": f.MinPerClaim, "max_per_claim": f.MaxPerClaim} {
		if n != 0 {
			within(body, "limits")[name] = n
		}
	}
	sections := map[string][]string{}
	for _, text := range f.Channel {
		name, section, ok := strings.Cut(text, "=")
		if !ok {
			return fmt.Errorf("%q: want --channel NAME=SECTION, e.g. fanclub=Balcony", text)
		}
		sections[name] = append(sections[name], section)
		within(within(body, "channels"), name)["sections"] = sections[name]
	}
	for _, text := range f.ChannelKey {
		name, key, ok := strings.Cut(text, "=")
		if !ok {
			return errors.New("want --channel-key NAME=KEY, with the channel's name before the key")
		}
		within(within(body, "channels"), name)["key"] = key
	}
	return nil
}

// printChannels prints how many seats each channel has, if the response says so.
func printChannels(t *term.Term, e *engine.Event) {
	for _, name := range slices.Sorted(maps.Keys(e.Channels)) {
		t.Line("channel %s has %s, %d of them free", name, term.Counted(e.Channels[name].Total, "seat"), e.Channels[name].Available)
	}
}

// parsePrices reads the values of --price.
func parsePrices(texts []string) (map[string]engine.Money, error) {
	prices := map[string]engine.Money{}
	for _, text := range values.SplitPrices(texts) {
		category, price, err := values.ParsePrice(text)
		if err != nil {
			return nil, err
		}
		if _, twice := prices[category]; twice {
			return nil, fmt.Errorf("--price: category %q is given twice", category)
		}
		prices[category] = price
	}
	return prices, nil
}

// parseSettings reads the value of --settings, which may be empty.
func parseSettings(text string) (map[string]any, error) {
	all := map[string]any{}
	if text != "" && (!json.Valid([]byte(text)) || client.Decode([]byte(text), &all) != nil || all == nil) {
		return nil, errors.New(`--settings: want a JSON object such as {"keep_after_decline":true}`)
	}
	return all, nil
}

// within returns the object that a setting is, and makes it if there is none. So a flag replaces one price or limit of
// --settings, not all of them.
func within(settings map[string]any, name string) map[string]any {
	object, ok := settings[name].(map[string]any)
	if !ok {
		object = map[string]any{}
		settings[name] = object
	}
	return object
}
