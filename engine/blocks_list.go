package engine

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/inventory"
)

// This file lists the seats and standing places of an event that are not on general sale. They are either blocked, or reserved for
// a channel, whose buyers know a key. The list groups them by their label: the channel, the reason and the end of the restriction.

// BlockList lists the seats and standing places of an event that are not on general sale.
type BlockList struct {
	EventID string       `json:"event_id"`
	Version uint64       `json:"version"`
	Items   []BlockGroup `json:"items"` // ordered by their first seats in the chart; then those without seats, oldest first
}

// BlockGroup is a set of seats, in chart order, and of standing places that are off general sale for the same reason and until
// the same time: blocked, or reserved for a channel. A channel's seats and places are listed even while held or booked.
type BlockGroup struct {
	SeatIDs []string        `json:"seat_ids"`
	Areas   []BlockedPlaces `json:"areas,omitempty"`
	Reason  string          `json:"reason,omitempty"`
	Channel string          `json:"channel,omitempty"`
	Until   *time.Time      `json:"until,omitempty"` // when they go on general sale, in the event's time zone; nil: never
}

// BlockedPlaces are the places that a BlockGroup has in one area.
type BlockedPlaces struct {
	AreaID   string `json:"area_id"`
	Quantity int    `json:"quantity"`
	Taken    int    `json:"taken"` // of these, how many the channel's buyers hold or have booked
}

// Blocks lists the seats and places that are not on general sale, from the local replica. It scans every seat.
func (eng *Engine) Blocks(ctx context.Context, eventID string) (BlockList, error) {
	// Collect the seats' numbers while the state machine is locked. ref keeps the event's chart, which maps the numbers to ids.
	var ref *catalog.Event
	var groups blockGroups
	list, err := read(ctx, instanceOf(eng), catalog.EventID(eventID), func(v txn.View, _ uint32) (BlockList, error) {
		ref = v.Event
		groups = blockGroups{at: map[inventory.Label]int{}}
		groups.read(v.Chart, v.Inventory())
		return BlockList{EventID: v.ID, Version: v.Inventory().Version()}, nil
	})

	// Name the seats, now that the state machine is no longer locked.
	for _, g := range groups.list {
		item := BlockGroup{SeatIDs: ref.SeatIDs(g.seats), Areas: g.places, Reason: g.label.Reason, Channel: g.label.Channel}
		if g.label.Until != 0 {
			item.Until = new(ref.Settings.Local(unixMilli(g.label.Until)))
		}
		list.Items = append(list.Items, item)
	}
	return list, err
}

// blockGroups groups seats and places by why they are off sale. The seats' names are looked up later, to
// keep the lock on the state machine short.
type blockGroups struct {
	list []blockGroup
	at   map[inventory.Label]int // index in list
}

// blockGroup is a BlockGroup whose seats are still numbers.
type blockGroup struct {
	label  inventory.Label
	seats  []uint32
	places []BlockedPlaces
}

// read adds every seat and standing place of ev that is blocked or reserved for a channel. Seats are added in chart order.
func (b *blockGroups) read(index *chart.Index, ev *inventory.Event) {
	// A seat keeps its number when the event moves to another chart, so its position in the chart that is shown may differ.
	for position := range uint32(index.Shown().Len()) {
		seat := index.Number(position)
		if channel := ev.KeptFor(seat); channel != "" || ev.Status(seat) == inventory.Blocked {
			g := b.group(inventory.Label{Channel: channel, Reason: ev.Reason(seat), Until: ev.Until(seat)})
			g.seats = append(g.seats, seat)
		}
	}
	for _, lot := range ev.Lots() { // a lot is some places of one area that are blocked, or reserved for a channel
		if !lot.Ended {
			g := b.group(lot.Label)
			g.places = append(g.places, BlockedPlaces{index.Areas()[lot.Area].AreaID, int(lot.Free + lot.Taken), int(lot.Taken)})
		}
	}
}

// group returns the group with this label, and adds the group if it is new.
func (b *blockGroups) group(label inventory.Label) *blockGroup {
	i, ok := b.at[label]
	if !ok {
		i = len(b.list)
		b.at[label] = i
		b.list = append(b.list, blockGroup{label: label})
	}
	return &b.list[i]
}
