package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
)

// Channels are no part of an event's stored settings: the log keeps them with the seats, where Block changes them too. So a
// change of settings carries only what is to be different about them.

// Channel keeps seats for buyers who know its key. A new channel needs Key, and SeatIDs or Sections. In a change, what is left
// out stays: an empty Key keeps the key, and nil for both SeatIDs and Sections keeps the seats. Otherwise the two together are
// all its seats, and those that it gives up are on sale to everybody, held and booked ones when they come back.
type Channel struct {
	Key string `json:"key,omitempty"` // 8–128 printable ASCII characters. Only its hash is stored
	// SeatIDs are seats that it must get, also blocked ones and those of another channel. They must not be held or booked,
	// unless they are its own.
	SeatIDs []string `json:"seat_ids,omitzero"`
	// Sections are names of sections. It gets their seats that are on sale to everybody, and keeps those that it has there.
	Sections []string `json:"sections,omitzero"`
}

// ChannelCount counts a channel's seats: Available + Held + Booked == Total.
type ChannelCount struct {
	Total     int `json:"total"`
	Available int `json:"available"` // to buyers who know the key
	Held      int `json:"held"`
	Booked    int `json:"booked"`
}

// channelCounts returns the event's channels by name; nil if it has none.
func (ref *eventRef) channelCounts() (counts map[string]ChannelCount, err error) {
	err = ref.replicas.Reader(ref.group).View(func(s *shard.State) {
		for name, c := range s.Event(ref.no).ChannelSeats() {
			if counts == nil {
				counts = make(map[string]ChannelCount)
			}
			counts[name] = ChannelCount{int(c.Blocked + c.Held + c.Booked), int(c.Blocked), int(c.Held), int(c.Booked)}
		}
	})
	return counts, err
}

// eventWithChannels is Event with Event.Channels, for those who have changed the event.
func (e *Engine) eventWithChannels(ctx context.Context, eventID string) (Event, error) {
	ev, err := e.Event(ctx, eventID)
	if err != nil {
		return Event{}, err
	}
	ref, err := e.catalogue.event(ctx, eventID)
	if err != nil {
		return Event{}, err
	}
	ev.Channels, err = ref.channelCounts()
	return ev, err
}

// channelEditor converts the channels that an event is to have to changes for the log.
type channelEditor struct {
	eventID string
	chart   *chart.Index            // by number
	has     map[string]ChannelCount // the channels that the event has

	// Which channel has named what so far.
	keys, sections map[string]string
	seats          map[uint32]string
}

// unchanged returns the event's channels as a change gets them.
func (d *channelEditor) unchanged() map[string]Channel {
	all := make(map[string]Channel, len(d.has))
	for name := range d.has {
		all[name] = Channel{}
	}
	return all
}

// changes returns what gives the event these channels and no others.
func (d *channelEditor) changes(want map[string]Channel) (changes inventory.ChannelChanges, err error) {
	if len(want) > inventory.MaxChannels {
		return nil, &InvalidError{"channels", fmt.Sprintf("%d channels, at most %d are possible", len(want), inventory.MaxChannels)}
	}
	for _, name := range sortedKeys(d.has) {
		if _, stays := want[name]; !stays {
			changes = append(changes, inventory.ChannelChange{Name: name, End: true})
		}
	}
	d.keys, d.sections, d.seats = map[string]string{}, map[string]string{}, map[uint32]string{}
	for _, name := range sortedKeys(want) {
		if !chart.IsID(name) {
			return nil, &InvalidError{"channels", fmt.Sprintf("the name %q is not 1–64 of A-Z a-z 0-9 . _ -", name)}
		}
		c, err := d.change(name, want[name])
		if err != nil {
			return nil, withPath("channels."+name+".", err)
		}
		if c.SetSeats || c.Hash != [16]byte{} {
			changes = append(changes, c)
		}
	}
	return changes, nil
}

func (d *channelEditor) change(name string, want Channel) (c inventory.ChannelChange, err error) {
	c = inventory.ChannelChange{Name: name, SetSeats: want.SeatIDs != nil || want.Sections != nil}
	if _, known := d.has[name]; !known {
		switch {
		case want.Key == "":
			return c, &InvalidError{"key", "is required: the event has no channel of this name yet"}
		case !c.SetSeats:
			return c, &InvalidError{"seat_ids", "is required, or sections: the event has no channel of this name yet"}
		}
	}
	if want.Key != "" {
		if err := checkChannelKey("key", want.Key); err != nil {
			return c, err
		}
		if other, twice := d.keys[want.Key]; twice {
			return c, &InvalidError{"key", "is that of the channel " + other + " as well"}
		}
		d.keys[want.Key], c.Hash = name, channelHash(d.eventID, want.Key)
	}
	if c.Seats, err = d.namedSeats(name, want.SeatIDs); err != nil {
		return c, err
	}
	c.IfFree, err = d.seatsOfSections(name, want.Sections)
	return c, err
}

func (d *channelEditor) namedSeats(name string, ids []string) (inventory.SeatRuns, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	seats, err := (&eventRef{chart: d.chart}).resolve(ids, inventory.MaxBlockSeats)
	if err != nil {
		return nil, err
	}
	for _, seat := range seats {
		if other, twice := d.seats[seat]; twice {
			return nil, &InvalidError{"seat_ids", fmt.Sprintf("seat %s is named for the channel %s as well", d.chart.ID(seat), other)}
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
			return nil, &InvalidError{field, fmt.Sprintf("the chart has no section %q", section)}
		}
		if other, twice := d.sections[section]; twice {
			return nil, &InvalidError{field, fmt.Sprintf("section %q is already named for the channel %s", section, other)}
		}
		d.sections[section] = name
		for place := from; place < to; place++ {
			seats = append(seats, d.chart.Number(place))
		}
	}
	slices.Sort(seats)
	return inventory.RunsOf(seats), nil
}

const minChannelKey = 8

func checkChannelKey(field, key string) error {
	if len(key) < minChannelKey {
		return &InvalidError{field, fmt.Sprintf("has %d characters, at least %d are needed", len(key), minChannelKey)}
	}
	return checkText(field, key)
}

// errChannelsTooLarge refuses channels that do not fit into one command.
var errChannelsTooLarge = &InvalidError{"channels", "name too many scattered seats for one call: add some of them later, with the action allot"}

// channelRefusal converts the log's refusal of a change of settings to an error with names.
func (ref *eventRef) channelRefusal(res *shard.Result) error {
	if errors.Is(res.Err, inventory.ErrChannelsClash) {
		return &InvalidError{"channels", fmt.Sprintf("a key is that of another channel of the event, or there would be more than %d channels", inventory.MaxChannels)}
	}
	return ref.refusal(res, nil)
}

// setFirstChannels stores in the settings of a new event the channels that it is to be created with.
func (s *settings) setFirstChannels(want map[string]Channel, x *chart.Index) error {
	changes, err := (&channelEditor{eventID: s.eventID(), chart: x}).changes(want)
	if len(changes) == 0 {
		return err
	}
	if s.FirstChannels = fields.Append(nil, &changes); len(s.FirstChannels) > inventory.MaxMetaLen/2 {
		return errChannelsTooLarge
	}
	return nil
}

// firstChannels returns what setFirstChannels has stored.
func (s *settings) firstChannels() (changes inventory.ChannelChanges, err error) {
	err = fields.Read(s.FirstChannels, &changes)
	return changes, err
}

// asCreated returns the counts that an event's first channels had when it was created, and the number of their seats.
func asCreated(first inventory.ChannelChanges) (counts map[string]ChannelCount, seats int) {
	if len(first) == 0 {
		return nil, 0
	}
	owner := make(map[uint32]string)
	counts = make(map[string]ChannelCount)
	for _, c := range first {
		counts[c.Name] = ChannelCount{}
		for seat := range c.IfFree.All() {
			owner[seat] = c.Name
		}
	}
	for _, c := range first { // a seat that is named goes before its section
		for seat := range c.Seats.All() {
			owner[seat] = c.Name
		}
	}
	for _, name := range owner {
		n := counts[name].Total + 1
		counts[name] = ChannelCount{Total: n, Available: n}
	}
	return counts, len(owner)
}
