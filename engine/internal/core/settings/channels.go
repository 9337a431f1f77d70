package settings

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
)

// This file converts the channels that an event is to have to changes for the log. A channel is a set of seats that is reserved for
// buyers who know its key. Channels are not stored in an event's settings: the log keeps them with the seats, where blocking
// seats changes them too. A change of settings therefore carries only the difference.

// ChannelChanges returns the changes that give an event the wanted channels and no others. existing are the names of its current
// channels, in order.
func ChannelChanges(eventID string, x *chart.Index, existing []string, want map[string]eventspec.Channel) (changes inventory.ChannelChanges, err error) {
	editor := channelEditor{eventID: eventID, chart: x, existing: existing, keys: map[string]string{}, sections: map[string]string{}, seats: map[uint32]string{}}
	if len(want) > inventory.MaxChannels {
		return nil, input.Invalid("channels", "%d channels, at most %d are allowed", len(want), inventory.MaxChannels)
	}

	// End the channels that are no longer wanted, and then add or change the others.
	for _, name := range editor.existing {
		if _, stays := want[name]; !stays {
			changes = append(changes, inventory.ChannelChange{Name: name, End: true})
		}
	}
	for _, name := range input.SortedKeys(want) {
		if !chart.IsID(name) {
			return nil, input.Invalid("channels", "the name %q is not 1–64 of A-Z a-z 0-9 . _ -", name)
		}
		change, err := editor.change(name, want[name])
		if err != nil {
			return nil, input.WithPath("channels."+name+".", err)
		}
		setsKey := change.Hash != [16]byte{} // Hash is that of the new key, and zero if the key stays
		if change.SetSeats || setsKey {
			changes = append(changes, change)
		}
	}
	return changes, nil
}

// channelEditor holds the state of one call of ChannelChanges. It finds the keys and seats that two channels list.
type channelEditor struct {
	eventID  string
	chart    *chart.Index // indexed by the log's seat numbers
	existing []string     // the names of the event's channels, in order

	// These map each key, section and seat to the channel that has listed it so far.
	keys, sections map[string]string
	seats          map[uint32]string
}

// change returns the change for one wanted channel. A key or seats that want leaves out stay as they are.
func (d *channelEditor) change(name string, want eventspec.Channel) (c inventory.ChannelChange, err error) {
	c = inventory.ChannelChange{Name: name, SetSeats: want.SeatIDs != nil || want.Sections != nil}

	// A new channel needs a key and seats. The exception is a channel whose presale has AllSeats: its buyers choose among the seats of
	// the general sale, so it needs none of its own.
	if !slices.Contains(d.existing, name) {
		switch {
		case want.Key == "":
			return c, input.Invalid("key", "is required for a new channel")
		case want.Presale != nil && want.Presale.AllSeats:
			c.SetSeats = true
		case !c.SetSeats:
			return c, input.Invalid("seat_ids", "or sections is required for a new channel")
		}
	}

	if want.Key != "" {
		if err := CheckChannelKey("key", want.Key); err != nil {
			return c, err
		}
		if other, twice := d.keys[want.Key]; twice {
			return c, input.Refused(invalid.KeyInUse, "key", "is that of the channel %s as well", other)
		}
		c.Hash = ChannelHash(d.eventID, want.Key)
		d.keys[want.Key] = name
	}

	// Seats that are listed by id are mandatory. A listed section is not: the channel takes its available seats, and skips the others.
	c.Seats, err = d.namedSeats(name, want.SeatIDs)
	if err != nil {
		return c, err
	}
	c.IfFree, err = d.seatsOfSections(name, want.Sections)
	return c, err
}

// namedSeats resolves the seats that a channel lists by id. No other channel may list them.
func (d *channelEditor) namedSeats(name string, ids []string) (inventory.SeatRuns, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	seats, err := input.Seats(d.chart, ids, inventory.MaxBlockSeats, nil)
	if err != nil {
		return nil, err
	}
	for _, seat := range seats {
		if other, twice := d.seats[seat]; twice {
			return nil, input.Invalid("seat_ids", "seat %s is also listed for channel %s", d.chart.ID(seat), other)
		}
		d.seats[seat] = name
	}
	return inventory.RunsOf(seats), nil
}

// seatsOfSections returns all seats of the sections that a channel lists. No other channel may list them.
func (d *channelEditor) seatsOfSections(name string, sections []string) (inventory.SeatRuns, error) {
	var seats []uint32
	for i, section := range sections {
		field := fmt.Sprintf("sections[%d]", i)
		from, to, ok := d.chart.Shown().SectionRange(section)
		if !ok {
			return nil, input.Invalid(field, "the chart has no section %q", section)
		}
		if other, twice := d.sections[section]; twice {
			return nil, input.Invalid(field, "section %q is also listed for channel %s", section, other)
		}
		d.sections[section] = name
		for position := from; position < to; position++ {
			seats = append(seats, d.chart.Number(position))
		}
	}
	slices.Sort(seats)
	return inventory.RunsOf(seats), nil
}

const minChannelKey = 8

// CheckChannelKey rejects a key that is too short or not printable.
func CheckChannelKey(field, key string) error {
	if len(key) < minChannelKey {
		return input.Invalid(field, "has %d characters, at least %d are needed", len(key), minChannelKey)
	}
	return input.CheckText(field, key)
}

// ErrChannelsTooLarge rejects channels that do not fit into one command.
var ErrChannelsTooLarge = input.Invalid("channels", "list too many scattered seats for one request: add some of them later, with the action allot")

// SetInitialChannels stores in the settings of a new event the channels that it is to be created with.
func (s *Settings) SetInitialChannels(want map[string]eventspec.Channel, x *chart.Index) error {
	changes, err := ChannelChanges(s.EventID(), x, nil, want)
	if len(changes) == 0 {
		return err
	}
	s.FirstChannels = fields.Append(nil, &changes)
	if len(s.FirstChannels) > inventory.MaxMetaLen/2 { // the channels may take half of the space for an event's settings
		return ErrChannelsTooLarge
	}
	return nil
}

// InitialChannels returns what SetInitialChannels has stored.
func (s *Settings) InitialChannels() (changes inventory.ChannelChanges, err error) {
	err = fields.Read(s.FirstChannels, &changes)
	return changes, err
}

// ChannelHash returns the form of a channel's key in the log. The key cannot be recovered from it.
func ChannelHash(eventID, key string) [16]byte { return input.HalfFingerprint("channel", eventID, key) }
