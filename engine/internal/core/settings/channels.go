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

// ChannelChanges returns the changes that give an event the wanted channels and no others. existing names its current channels,
// in order. The log keeps channels with the seats, where blocking changes them too, so new settings carry only the difference.
func ChannelChanges(eventID string, x *chart.Index, existing []string, want map[string]eventspec.Channel) (changes inventory.ChannelChanges, err error) {
	editor := channelEditor{eventID: eventID, chart: x, existing: existing, keys: map[string]string{}, sections: map[string]string{}, seats: map[uint32]string{}}
	if len(want) > inventory.MaxChannels {
		return nil, input.Invalid("channels", "%d channels, at most %d are allowed", len(want), inventory.MaxChannels)
	}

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
		setsKey := change.Hash != [16]byte{} // zero if the key stays
		if change.SetSeats || setsKey {
			changes = append(changes, change)
		}
	}
	return changes, nil
}

type channelEditor struct {
	eventID  string
	chart    *chart.Index // indexed by the log's seat numbers
	existing []string

	// The channel that has listed each key, section and seat, to find duplicates.
	keys, sections map[string]string
	seats          map[uint32]string
}

// change returns one channel's change. A key or seats that want omits stay as they are.
func (d *channelEditor) change(name string, want eventspec.Channel) (c inventory.ChannelChange, err error) {
	c = inventory.ChannelChange{Name: name, SetSeats: want.SeatIDs != nil || want.Sections != nil}

	// A presale with AllSeats sells the seats of the general sale, so its channel needs none of its own.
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

	// Seats listed by id are mandatory. Of a listed section, the channel takes only the available seats.
	c.Seats, err = d.namedSeats(name, want.SeatIDs)
	if err != nil {
		return c, err
	}
	c.IfFree, err = d.seatsOfSections(name, want.Sections)
	return c, err
}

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

func CheckChannelKey(field, key string) error {
	if len(key) < minChannelKey {
		return input.Invalid(field, "has %d characters, at least %d are needed", len(key), minChannelKey)
	}
	return input.CheckText(field, key)
}

// CheckKeysApart rejects a key that follows from another by counting, so that the buyers of one channel cannot open the next. owner
// returns the channel that has a key already, or "".
func CheckKeysApart(want map[string]eventspec.Channel, owner func(key string) string) error {
	requested := make(map[string]bool, len(want))
	for _, channel := range want {
		requested[channel.Key] = true
	}
	exists := func(key string) bool { return requested[key] || owner(key) != "" }
	for _, name := range input.SortedKeys(want) {
		if key := want[name].Key; key != "" && owner(key) != name && input.HasNeighbor(key, exists) {
			return input.Guessable("channels."+name+".key", input.FollowsOther)
		}
	}
	return nil
}

// ErrChannelsTooLarge rejects channels that do not fit into one command.
var ErrChannelsTooLarge = input.Invalid("channels", "list too many scattered seats for one request: add some of them later, with the action allot")

func (s *Settings) SetInitialChannels(want map[string]eventspec.Channel, x *chart.Index) error {
	changes, err := ChannelChanges(s.EventID(), x, nil, want)
	if len(changes) == 0 {
		return err
	}
	s.FirstChannels = fields.Append(nil, &changes)
	if len(s.FirstChannels) > inventory.MaxMetaLen/2 {
		return ErrChannelsTooLarge
	}
	return nil
}

func (s *Settings) InitialChannels() (changes inventory.ChannelChanges, err error) {
	err = fields.Read(s.FirstChannels, &changes)
	return changes, err
}

// ChannelHash returns the form of a channel's key in the log. The key cannot be recovered from it.
func ChannelHash(eventID, key string) [16]byte { return input.HalfFingerprint("channel", eventID, key) }
