package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
)

// RoomChange holds the details of a ChangeEvent that adds or changes a waiting room. It applies to all events of the room at
// once, so none is ever gated without a room, or left open beside one.
//
// The settings of 64 events do not fit into a command. So the command carries the room's section of Meta once, and says which
// bytes it replaces in each event.
type RoomChange struct {
	Open   []byte // a packed waitroom.OpenRoom, which package group applies to each event
	Others []RoomEvent
	Text   []byte // the room's section of an event's Meta
}

// RoomEvent is the change to one of a room's other events.
type RoomEvent struct {
	Event     uint32
	IfVersion uint32 // its settings' required version
	From, To  uint32 // the bytes of its Meta that RoomChange.Text replaces
	PerHolder uint32 // the event's new limit on places per holder
}

func (c *RoomChange) list(f *fields.Fields) {
	f.Bytes(&c.Open, MaxCommand)
	fields.List(f, &c.Others, shard.MaxItems-1, func(f *fields.Fields, e *RoomEvent) {
		f.U32(&e.Event)
		f.U32(&e.IfVersion)
		f.U32(&e.From)
		f.U32(&e.To)
		f.U32(&e.PerHolder)
	})
	f.Bytes(&c.Text, inventory.MaxMetaLen)
}

// RoomEvents returns all events of the command's Room.
func (c *ChangeEvent) RoomEvents() []uint32 {
	events := []uint32{c.Event}
	for _, other := range c.Room.Others {
		events = append(events, other.Event)
	}
	return events
}

// RefuseOthers returns why the other events cannot be changed, or nil. Errors: ErrSettingsChanged, inventory.ErrBadRequest. Read-only.
func (c *RoomChange) RefuseOthers(o *Office) error {
	for _, other := range c.Others {
		e := o.seats.Live(other.Event)
		if e == nil || o.SettingsVersion(other.Event) != other.IfVersion {
			return ErrSettingsChanged
		}
		if other.From > other.To || int(other.To) > len(e.Meta()) {
			return inventory.ErrBadRequest
		}
		rules := other.rules(e)
		if len(other.Meta(e.Meta(), c.Text)) > inventory.MaxMetaLen || !rules.Valid() {
			return inventory.ErrBadRequest
		}
	}
	return nil
}

// ChangeOthers gates the other events, and changes their settings. RefuseOthers has accepted that.
func (c *RoomChange) ChangeOthers(o *Office, now int64) {
	for _, other := range c.Others {
		e := o.seats.Own(other.Event)
		e.ChangeSettings(other.Meta(e.Meta(), c.Text), e.OnsaleAt(), e.OffsaleAt(), other.rules(e))
		o.noteNewSettings(now, other.Event, o.read(other.Event).header.settings)
	}
}

// Meta returns the event's new settings, given its present settings and RoomChange.Text.
func (c *RoomEvent) Meta(present, text []byte) []byte {
	return slices.Concat(present[:c.From], text, present[c.To:])
}

func (c *RoomEvent) rules(e *inventory.Event) inventory.Rules {
	rules := e.Rules()
	rules.Gated = true
	rules.PerHolder = c.PerHolder
	return rules
}
