package engine

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/events"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// BlockRequest takes seats and standing places off sale, or puts them back on sale, atomically.
type BlockRequest struct {
	EventID string
	SeatIDs []string
	Unblock bool   // put the seats back on sale, including those of a channel
	Reason  string // for operators, stored with the event; at most 255 bytes
	// Channel, with ChannelKey, reserves the seats for buyers who know the key, in place of blocking them
	// for everyone. 1–64 of A-Z a-z 0-9 . _ -
	Channel        string
	ChannelKey     string // 8–128 printable ASCII characters; empty: the channel exists, and keeps its key
	IdempotencyKey string // required with Areas

	// Areas are standing places, which are taken from those on general sale. With Unblock, up to this many go back on sale: places
	// of Channel or, if that is empty, blocked places. Those with the same Reason and Until go first.
	Areas []AreaRequest
	// Until is when the seats and places go on general sale by themselves, as [ParseTime] reads it in the event's time zone. Empty
	// means never. What a channel's buyers have at that time stays theirs, and goes on general sale if it comes back.
	Until string
	// Override takes the seats and places even if WaitingRoom.Guarantee keeps them for admitted buyers.
	Override       bool
	AllowGuessable bool // accepts a ChannelKey that follows from another channel's by counting
}

// BlockResult says how many seats and places have left general sale, or returned to it.
type BlockResult struct {
	EventID string `json:"event_id"`
	Changed int    `json:"changed"`           // seats and places
	Version uint64 `json:"version"`           // the event's version after this change
	Warning string `json:"warning,omitempty"` // set if Override has left too few places for admitted buyers
}

// Block takes seats and standing places off sale, reserves them for a channel, or puts them back on sale, atomically. If one of
// the seats is held or booked, or an area has too few free places, nothing changes and the error is a *SeatsUnavailableError.
func (eng *Engine) Block(ctx context.Context, r BlockRequest) (BlockResult, error) {
	e := instanceOf(eng)
	ref, _, err := e.find(ctx, catalog.EventID(r.EventID))
	if err = cmp.Or(err, r.check()); err != nil {
		return BlockResult{}, err
	}
	return commit(ctx, txn.Op[BlockResult]{
		Event: ref, Key: idempotencyKey(ctx, "block", r.IdempotencyKey), Fields: r.fields(),
		// A retry with Areas would take further places, and one with Until might come after that time.
		Idempotent: len(r.Areas) == 0 && r.Until == "",
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			if err := checkBlockKey(ctx, ref, &r); err != nil {
				return nil, err
			}
			cmd, err := blockCommand(&r, ref, key)
			return cmd, cmp.Or(err, r.checkIdempotencyKey())
		},
		Rejected: func(ref *catalog.Event, res *shard.Result) error { return blockRejected(&r, ref, res) },
		Result: func(res *shard.Result) BlockResult {
			done := BlockResult{EventID: ref.ID, Changed: res.Changed(), Version: res.Version}
			if warnings := e.overrideWarnings(ctx, ref.ID, r.Override); len(warnings) > 0 {
				done.Warning = warnings[0].Problem
			}
			return done
		},
	})
}

func (r *BlockRequest) check() error {
	return cmp.Or(input.CheckPrintable("reason", r.Reason, inventory.MaxReasonLen), r.checkChannel())
}

// checkIdempotencyKey requires a key with places, which have no identity: a retry would block or free more of them.
func (r *BlockRequest) checkIdempotencyKey() error {
	if len(r.Areas) > 0 && r.IdempotencyKey == "" {
		return errNeedsKey()
	}
	return nil
}

func (r *BlockRequest) checkChannel() error {
	if r.Unblock {
		if err := r.checkUnblock(); err != nil {
			return err
		}
	}
	if r.ChannelKey != "" {
		return cmp.Or(input.CheckID("channel", r.Channel), settings.CheckChannelKey("channel_key", r.ChannelKey))
	}
	return input.CheckOptionalID("channel", r.Channel)
}

func checkBlockKey(ctx context.Context, ref *catalog.Event, r *BlockRequest) error {
	if r.ChannelKey == "" || r.AllowGuessable {
		return nil
	}
	err := events.CheckSecrets(ctx, ref, nil, map[string]Channel{r.Channel: {Key: r.ChannelKey}})
	if bad, ok := errors.AsType[*InvalidError](err); ok {
		bad.Field = "channel_key"
	}
	return err
}

// checkUnblock requires Areas for Channel and Until, which only select the standing places that go back on sale.
func (r *BlockRequest) checkUnblock() error {
	onlySeats := len(r.Areas) == 0
	needlessChannel := onlySeats && r.Channel != ""
	switch {
	case r.ChannelKey != "" || needlessChannel:
		return input.Invalid("channel", "cannot be combined with unblock: seats that are unblocked are on sale to everyone")
	case onlySeats && r.Until != "":
		return input.Invalid("until", "cannot be combined with unblock, which takes effect at once")
	}
	return nil
}

func (r *BlockRequest) fields() []string {
	fields := append([]string{strconv.FormatBool(r.Unblock), r.Reason}, r.SeatIDs...)
	if r.Channel != "" {
		fields = append(fields, r.Channel, r.ChannelKey)
	}
	if r.Until != "" {
		fields = append(fields, "until="+r.Until) // no id has an equals sign
	}
	for _, a := range r.Areas {
		fields = append(fields, a.AreaID+"="+strconv.Itoa(a.Quantity))
	}
	return fields
}

// restriction returns the command without its idempotency key.
func restriction(r *BlockRequest, ref *catalog.Event) (_ *shard.Restrict, err error) {
	cmd := &shard.Restrict{Event: ref.No, Unblock: r.Unblock, Label: inventory.Label{Channel: r.Channel, Reason: r.Reason}}
	cmd.Override = r.Override && ref.Settings.Guarantees()

	if len(r.SeatIDs) > 0 || len(r.Areas) == 0 {
		cmd.Seats, err = ref.Resolve(r.SeatIDs, inventory.MaxBlockSeats)
		if err != nil {
			return nil, err
		}
	}
	const noFieldPrefix = ""
	cmd.Places, err = areaCodes(ref, r.Areas, chart.MaxCapacity, noFieldPrefix)
	if err != nil {
		return nil, err
	}
	cmd.Label.Until, err = blockEnd(r, ref)
	if err != nil {
		return nil, err
	}
	if r.ChannelKey != "" {
		cmd.Hash = settings.ChannelHash(ref.ID, r.ChannelKey)
	}
	return cmd, nil
}

// blockCommand prefers the older Block and Allot, which end only the expired holds on their seats. Restrict can express every
// request, but ends all of the event's expired holds.
func blockCommand(r *BlockRequest, ref *catalog.Event, key inventory.Key) (command.Command, error) {
	restrict, err := restriction(r, ref)
	if err != nil {
		return nil, err
	}
	restrict.Key = key
	hasStandingPlaces := len(restrict.Places) > 0
	hasEnd := restrict.Label.Until != 0
	channelWithoutKey := r.Channel != "" && r.ChannelKey == ""
	switch {
	case restrict.Override, hasStandingPlaces, hasEnd, channelWithoutKey:
		return restrict, nil
	case r.Channel == "":
		return &shard.Block{Event: ref.No, Seats: restrict.Seats, Unblock: r.Unblock, Reason: []byte(r.Reason), Key: key}, nil
	}
	return &shard.Allot{Event: ref.No, Seats: restrict.Seats, Name: []byte(r.Channel), Hash: restrict.Hash, Reason: []byte(r.Reason), Key: key}, nil
}

// blockEnd returns r.Until in Unix milliseconds, or 0 for no end.
func blockEnd(r *BlockRequest, ref *catalog.Event) (int64, error) {
	if r.Until == "" {
		return 0, nil
	}
	end, err := localtime.Parse(r.Until, ref.Settings.Timezone)
	if err != nil {
		return 0, input.Invalid("until", "%q %v", r.Until, err)
	}
	if end.Year() > 9998 { // an earlier year has four digits in every time zone
		return 0, input.Invalid("until", "%q is too far ahead. For no end, leave it out", r.Until)
	}
	return max(end.UnixMilli(), 1), nil
}

// blockRejected names the invalid field of a rejection. It returns nil for other rejections, which get their usual errors.
func blockRejected(r *BlockRequest, ref *catalog.Event, res *shard.Result) error {
	switch {
	case errors.Is(res.Err, inventory.ErrUnknownChannel):
		return input.Invalid("channel_key", "is required, since the event has no channel %s yet", r.Channel)
	case errors.Is(res.Err, inventory.ErrLimitExceeded):
		return input.Invalid("areas", "the event already has the maximum of %d blocks of standing places", inventory.MaxLots)
	case !errors.Is(res.Err, inventory.ErrBadRequest):
		return nil
	}

	// The log does not say why a request is bad, so infer the reason.
	until, _ := blockEnd(r, ref) // validated when the command was built
	switch {
	case until != 0 && until <= res.Now:
		return input.Refused(invalid.InThePast, "until", "%q is not in the future", r.Until)
	case r.Channel != "":
		return input.Invalid("channel_key", "is the key of another channel of the event, or the event already has the maximum of %d channels", inventory.MaxChannels)
	}
	return nil
}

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
	var ref *catalog.Event
	var groups blockGroups
	list, err := read(ctx, instanceOf(eng), catalog.EventID(eventID), func(v txn.View, _ uint32) (BlockList, error) {
		ref = v.Event
		groups = blockGroups{at: map[inventory.Label]int{}}
		groups.read(v.Chart, v.Inventory())
		return BlockList{EventID: v.ID, Version: v.Inventory().Version()}, nil
	})

	for _, g := range groups.list {
		item := BlockGroup{SeatIDs: ref.SeatIDs(g.seats), Areas: g.places, Reason: g.label.Reason, Channel: g.label.Channel}
		if g.label.Until != 0 {
			item.Until = new(ref.Settings.Local(unixMilli(g.label.Until)))
		}
		list.Items = append(list.Items, item)
	}
	return list, err
}

// blockGroups keeps seats as numbers. Their names are looked up later, to keep the lock on the state machine short.
type blockGroups struct {
	list []blockGroup
	at   map[inventory.Label]int // index in list
}

type blockGroup struct {
	label  inventory.Label
	seats  []uint32
	places []BlockedPlaces
}

func (b *blockGroups) read(index *chart.Index, ev *inventory.Event) {
	// A seat keeps its number when the event moves to another chart, so its position in the chart that is shown may differ.
	for position := range uint32(index.Shown().Len()) {
		seat := index.Number(position)
		if channel := ev.KeptFor(seat); channel != "" || ev.Status(seat) == inventory.Blocked {
			g := b.group(inventory.Label{Channel: channel, Reason: ev.Reason(seat), Until: ev.Until(seat)})
			g.seats = append(g.seats, seat)
		}
	}
	for _, lot := range ev.Lots() {
		if !lot.Ended {
			g := b.group(lot.Label)
			g.places = append(g.places, BlockedPlaces{index.Areas()[lot.Area].AreaID, int(lot.Free + lot.Taken), int(lot.Taken)})
		}
	}
}

func (b *blockGroups) group(label inventory.Label) *blockGroup {
	i, ok := b.at[label]
	if !ok {
		i = len(b.list)
		b.at[label] = i
		b.list = append(b.list, blockGroup{label: label})
	}
	return &b.list[i]
}
