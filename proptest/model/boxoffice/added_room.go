package boxoffice

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

const (
	rushNights = 12  // the most that a Rush creates
	rushSeats  = 400 // of each night; every claim takes another one
)

// Rush tests nights that get a waiting room during their sale. One ChangeEvent gives the room to several nights, and must change
// all of them or none.
type Rush struct {
	property.Dice
	*twins[*machine.Seats]
	Seen property.Tally

	now         int64
	chart, plan [32]byte
	nights      []*rushNight // by event, including deleted ones
	rooms       map[string]*rushRoom
	changes     []*plannedChange // each may reach the log at any time, and more than once
	holds       []*rushHold
}

// rushNight is the model of one event. Its version is that of its settings.
type rushNight struct {
	no, version                uint32
	title, roomText            string // its settings are these two texts, joined
	onsale                     int64  // when its sale begins; 0 means at once
	rules                      inventory.Rules
	room                       *rushRoom // nil if the night has no waiting room
	booked, cancelled, deleted bool
}

type rushRoom struct {
	id     string
	config waitroom.Config
	events []uint32 // in the order in which they got the room, including deleted ones
}

// plannedChange is a command that a node has built, and that may be stale by the time it reaches the log.
type plannedChange struct {
	cmd     boxoffice.ChangeEvent
	version uint32 // the settings version that its first success returned; 0 until then
}

type rushHold struct {
	cmd    shard.Hold
	number uint32
	booked bool
}

func NewRush(d property.Dice) (*Rush, error) {
	r := &Rush{
		Dice: d, twins: newTwins(machine.NewSeats(), machine.NewSeats), Seen: property.Tally{},
		now: 1_800_000_000_000, rooms: map[string]*rushRoom{},
	}
	_, err := r.Expect(r.now, nil, &shard.Upgrade{Version: waitroom.OptionsVersion})
	if err != nil {
		return nil, err
	}
	r.chart, r.plan, err = r.PutChart(r.now, rushSeats, 0)
	return r, cmp.Or(err, r.createNight(), r.createNight(), r.createNight())
}

func (n *rushNight) meta(roomText string) []byte { return []byte(n.title + roomText + ".") }

func (r *Rush) liveNights() []*rushNight {
	return slices.DeleteFunc(slices.Clone(r.nights), func(n *rushNight) bool { return n.deleted })
}

// predict returns the error that must reject a change, or nil, and a label of the case for Seen. It does not apply to the retry
// of a change that has succeeded.
func (r *Rush) predict(c *boxoffice.ChangeEvent) (why string, _ error) {
	events := c.RoomEvents()
	open := waitroom.UnpackRoom(c.Room.Open)
	room := r.rooms[open.ID]
	hadGuarantee := room != nil && room.config.Guarantee
	guarantee := open.Config.Guarantee || hadGuarantee
	isStale := func(e boxoffice.RoomEvent) bool {
		return r.nights[e.Event].deleted || r.nights[e.Event].version != e.IfVersion
	}
	isLeftOut := func(n *rushNight) bool { return n.room == room && !slices.Contains(events, n.no) }
	hasOtherRoom := func(event uint32) bool { return r.nights[event].room != nil && r.nights[event].room != room }
	switch {
	case slices.Contains(events[1:], c.Event):
		return "night named twice", inventory.ErrBadRequest
	case c.IfVersion != r.nights[c.Event].version:
		return "stale event", boxoffice.ErrSettingsChanged
	case slices.ContainsFunc(c.Room.Others, isStale):
		return "stale other night", boxoffice.ErrSettingsChanged
	case room != nil && slices.ContainsFunc(r.liveNights(), isLeftOut):
		return "night left out", boxoffice.ErrSettingsChanged
	case slices.ContainsFunc(events, hasOtherRoom):
		return "night of another room", waitroom.ErrBadRequest
	case open.Config.MaxActive == 0:
		return "invalid room", waitroom.ErrBadRequest
	case guarantee && len(events) > 1:
		return "guarantee for several nights", waitroom.ErrBadRequest
	case r.nights[c.Event].cancelled:
		return "cancelled event", boxoffice.ErrEventCancelled
	}
	return "", nil
}

// noteChange updates the model after a success. An existing room takes only Session and Auto from the command.
func (r *Rush) noteChange(c *boxoffice.ChangeEvent) {
	open := waitroom.UnpackRoom(c.Room.Open)
	room, exists := r.rooms[open.ID]
	if !exists {
		room = &rushRoom{id: open.ID, config: open.Config}
		r.rooms[open.ID] = room
	}
	room.config.Session = open.Config.Session
	room.config.Auto = open.Config.Auto

	for _, event := range slices.Sorted(slices.Values(c.RoomEvents())) {
		n := r.nights[event]
		if n.room == nil {
			room.events = append(room.events, event)
			r.Seen[fmt.Sprint("night gets a room that exists: ", exists)]++
		}
		n.room = room
		n.roomText = string(c.Room.Text)
		n.rules = c.Rules
		n.version++
	}

	// A room opens with the first of its nights' sales. Once it is open, that time is fixed.
	if !exists || r.now < room.config.OpensAt {
		room.config.OpensAt = slices.Min(r.salesOf(room))
	}
}

func (r *Rush) salesOf(room *rushRoom) (starts []int64) {
	for _, n := range r.liveNights() {
		if n.room == room {
			starts = append(starts, n.onsale)
		}
	}
	return starts
}

func (r *Rush) Verify() error {
	for _, n := range r.liveNights() {
		if err := cmp.Or(n.compare(r.First), n.compare(r.Second)); err != nil {
			return fmt.Errorf("night %d: %w", n.no, err)
		}
	}
	return r.Check()
}

func (n *rushNight) compare(m *machine.Seats) error {
	e := m.State.Event(n.no)
	version := m.Office.SettingsVersion(n.no)
	if version != n.version || !slices.Equal(e.Meta(), n.meta(n.roomText)) || e.Rules() != n.rules || e.OnsaleAt() != n.onsale {
		return fmt.Errorf("it has the settings %q of version %d with %+v from %d, and the model %+v", e.Meta(), version, e.Rules(), e.OnsaleAt(), *n)
	}
	var got *rushRoom
	if no, hasRoom := m.Rooms.ForEvent(n.no); hasRoom {
		info := m.Rooms.Room(no).Info(m.Now())
		got = &rushRoom{info.ID, info.Config, info.Events}
	}
	if !reflect.DeepEqual(got, n.room) {
		return fmt.Errorf("it has the room %+v, and the model %+v", got, n.room)
	}
	return nil
}
