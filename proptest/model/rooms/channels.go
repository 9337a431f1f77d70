package rooms

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"math"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/waitroom"
)

const fans = "fans"

// general returns the general room of a channel's line, and otherwise m itself.
func (m *Model) general() *Model { return m.models[m.General] }

func (m *Model) channelLines() []*Model {
	return slices.DeleteFunc(slices.Clone(m.models), func(line *Model) bool { return line == m || line.General != m.No })
}

// supply returns what the room's buyers can have of an event, now or at the opening. A standalone room guards no seats, so it never sells
// out.
func (m *Model) supply(event uint32) waitroom.Supply {
	supply := m.stock.Supply(event, m.Channel, max(m.now, m.Cfg.OpensAt))
	if m.Cfg.Standalone {
		supply.Left = !supply.Over
	}
	return supply
}

// presale sets the start of a channel's sale at one event, and tells the rooms as the group does.
func (x *Run) presale() error {
	if !x.presales {
		return nil
	}
	m := property.Pick(x.Dice, x.models...).general()
	event := property.Pick(x.Dice, m.Events...)
	opens := int64(math.MaxInt64) // the earliest start at any night; MaxInt64 if there is none
	x.stock.From[Pool{event, fans}] = x.now + property.Pick[int64](x.Dice, 0, 500, 20_000)
	for _, e := range m.Events {
		opens = min(opens, x.stock.Supply(e, fans, x.now).OpensAt)
	}

	// The first sale creates the line, and later ones may move its opening until it has opened.
	both(x, func(rs *waitroom.Rooms) int { rs.FollowChannels(x.now, event); return 0 })
	return x.apply(&waitroom.OpenChannel{Event: event, Channel: fans}, m, func() error {
		switch lines := m.channelLines(); {
		case len(lines) == 0 && opens == math.MaxInt64:
			return waitroom.ErrBadRequest
		case len(lines) == 0:
			x.addLine(m, opens)
		case opens != math.MaxInt64:
			lines[0].openIfDue(x.now)
			if lines[0].Phase == waitroom.Before {
				x.sawIf(lines[0].Cfg.OpensAt != opens, "presale moved")
				lines[0].Cfg.OpensAt = opens
			}
		}
		return nil
	})
}

// addLine models a channel's line, with the present settings of the general room m and a seed of its own.
func (x *Run) addLine(m *Model, opens int64) {
	info := x.rooms.Room(m.No).Info(x.now)
	c := &waitroom.OpenRoom{ID: fmt.Sprint("channel/", len(x.models)), Config: m.Cfg}
	c.Config.OpensAt = opens
	c.Seed = sha256.Sum256(slices.Concat(info.Secret[:], info.Epoch[:], []byte("usher channel seed "+fans)))
	line := newModelRoom(&x.group, c)
	line.Channel = fans
	line.General = m.No
	line.Events = slices.Clone(m.Events)
	line.Eras = []uint32{0, 1}
	line.State = m.State
	line.Reason = m.Reason
	line.Message = m.Message
	line.KeyNo = m.KeyNo
	if !m.isAdmitting() {
		line.Since = 0
	}
	x.models, x.steps = append(x.models, line), append(x.steps, 0)
}

// rush fills all rooms with requests at once, so that they compete for one log entry's budget.
func (x *Run) rush() error {
	if !x.presales {
		return nil
	}
	for _, m := range x.models {
		c := &waitroom.Set{Room: m.No, Mask: waitroom.SetState | waitroom.SetMaxActive | waitroom.SetNewPerMinute, MaxActive: 1000, NewPerMinute: 6000}
		if err := cmp.Or(x.allowRequests(m.No, m), x.setTo(m, c), x.joinRoom(m.No, m, 30)); err != nil {
			return err
		}
	}
	return cmp.Or(x.Verify(), x.stepBy(200))
}
