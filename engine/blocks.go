package engine

import (
	"cmp"
	"context"
	"errors"
	"strconv"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/catalog"
	"github.com/usherhq/usher/engine/internal/input"
	"github.com/usherhq/usher/engine/internal/settings"
	"github.com/usherhq/usher/engine/internal/txn"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// BlockRequest takes seats off sale, or puts them back on sale, atomically.
type BlockRequest struct {
	EventID string
	SeatIDs []string
	Unblock bool   // put the seats back on sale, including those of a channel
	Reason  string // for operators, stored with the event; at most 255 bytes
	// Channel, with ChannelKey, reserves the seats for buyers who know the key, in place of blocking them
	// for everyone. 1–64 of A-Z a-z 0-9 . _ -
	Channel        string
	ChannelKey     string // 8–128 printable ASCII characters
	IdempotencyKey string
}

// BlockResult says how many seats changed. Seats already in the requested state do not count.
type BlockResult struct {
	EventID string `json:"event_id"`
	Changed int    `json:"changed"` // seats
	Version uint64 `json:"version"` // the event's version after this change
}

// Block takes seats off sale, reserves them for a channel, or puts them back on sale, atomically. If one of them is
// held or booked, nothing changes and the error is a *SeatsUnavailableError.
func (e *Engine) Block(ctx context.Context, r BlockRequest) (BlockResult, error) {
	ref, _, err := e.find(ctx, catalog.EventID(r.EventID))
	if err = cmp.Or(err, input.CheckPrintable("reason", r.Reason, inventory.MaxReasonLen), r.checkChannel()); err != nil {
		return BlockResult{}, err
	}
	fields := append([]string{strconv.FormatBool(r.Unblock), r.Reason}, r.SeatIDs...)
	if r.Channel != "" {
		fields = append(fields, r.Channel, r.ChannelKey)
	}
	return commit(ctx, txn.Op[BlockResult]{
		Event: ref, Key: idempotencyKey(ctx, "block", r.IdempotencyKey), Fields: fields, Idempotent: true,
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			seats, err := ref.Resolve(r.SeatIDs, inventory.MaxBlockSeats)
			if r.Channel == "" {
				return &shard.Block{Event: ref.No, Seats: seats, Unblock: r.Unblock, Reason: []byte(r.Reason), Key: key}, err
			}
			hash := settings.ChannelHash(ref.ID, r.ChannelKey)
			return &shard.Allot{Event: ref.No, Seats: seats, Name: []byte(r.Channel), Hash: hash, Reason: []byte(r.Reason), Key: key}, err
		},
		Rejected: func(_ *catalog.Event, res *shard.Result) error {
			if r.Channel != "" && errors.Is(res.Err, inventory.ErrBadRequest) { // all other fields have been checked
				return input.Invalid("channel_key", "is the key of another channel of the event, or the event already has the maximum of %d channels", inventory.MaxChannels)
			}
			return nil
		},
		Result: func(res *shard.Result) BlockResult {
			return BlockResult{EventID: ref.ID, Changed: res.Changed(), Version: res.Version}
		},
	})
}

func (r *BlockRequest) checkChannel() error {
	switch {
	case r.Channel == "" && r.ChannelKey == "":
		return nil
	case r.Unblock:
		return input.Invalid("channel", "cannot be combined with unblock: seats that are unblocked are on sale to everyone")
	}
	return cmp.Or(input.CheckID("channel", r.Channel), settings.CheckChannelKey("channel_key", r.ChannelKey))
}

// BlockList lists the seats of an event that are not on general sale.
type BlockList struct {
	EventID string       `json:"event_id"`
	Version uint64       `json:"version"`
	Items   []BlockGroup `json:"items"` // ordered by their first seats in the chart
}

// BlockGroup is a set of seats, in chart order, that are off general sale for the same reason: blocked, or
// reserved for a channel. A channel's seats are listed even while held or booked.
type BlockGroup struct {
	SeatIDs []string `json:"seat_ids"`
	Reason  string   `json:"reason,omitempty"`
	Channel string   `json:"channel,omitempty"`
}

// Blocks lists the seats that are not on general sale, from the local replica. It scans every seat.
func (e *Engine) Blocks(ctx context.Context, eventID string) (BlockList, error) {
	var ref *catalog.Event
	var groups blockGroups
	list, err := read(ctx, e, catalog.EventID(eventID), func(v txn.View, _ uint32) (BlockList, error) {
		ref = v.Event
		groups.read(v.Chart, v.Inventory())
		return BlockList{EventID: v.ID, Version: v.Inventory().Version()}, nil
	})
	for _, g := range groups.list {
		list.Items = append(list.Items, BlockGroup{SeatIDs: ref.SeatIDs(g.seats), Reason: g.why.reason, Channel: g.why.channel})
	}
	return list, err
}

// blockGroups groups seats by the reason why they are off sale. The seats' names are looked up later, to
// keep the lock on the state machine short.
type blockGroups struct {
	list []blockGroup
	at   map[blockWhy]int // index in list
}

type blockGroup struct {
	why   blockWhy
	seats []uint32
}

func (b *blockGroups) read(x *chart.Index, ev *inventory.Event) {
	b.at = map[blockWhy]int{}
	for place := range uint32(x.Shown().Len()) {
		seat := x.Number(place)
		channel := ev.KeptFor(seat)
		if channel == "" && ev.Status(seat) != inventory.Blocked {
			continue
		}
		why := blockWhy{ev.Reason(seat), channel}
		i, ok := b.at[why]
		if !ok {
			i = len(b.list)
			b.at[why] = i
			b.list = append(b.list, blockGroup{why: why})
		}
		b.list[i].seats = append(b.list[i].seats, seat)
	}
}

type blockWhy struct{ reason, channel string }
