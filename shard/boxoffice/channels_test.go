package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard/inventory"
)

// channelModel says plainly what channels do to the ten seats of a world.
type channelModel struct {
	keys    map[string][16]byte
	keptFor [10]string
	soldIn  [10]string // the channel through which a held seat was taken
	hold    [10]uint32 // 0: the seat is not held
}

// change returns false if the change must be refused.
func (m *channelModel) change(c *inventory.ChannelChange) bool {
	named, ifFree := slices.Collect(c.Seats.All()), slices.Collect(c.IfFree.All())
	if slices.ContainsFunc(named, func(s uint32) bool { return m.hold[s] != 0 && m.soldIn[s] != c.Name }) {
		return false
	}
	m.keys[c.Name] = c.Hash
	if c.End {
		delete(m.keys, c.Name)
	}
	for s := range uint32(10) {
		if m.keptFor[s] == c.Name && (c.End || c.SetSeats) {
			m.keptFor[s] = ""
		}
		free := m.hold[s] == 0 && m.keptFor[s] == "" || m.hold[s] != 0 && m.soldIn[s] == c.Name
		if slices.Contains(named, s) || slices.Contains(ifFree, s) && free {
			m.keptFor[s] = c.Name
		}
	}
	return true
}
