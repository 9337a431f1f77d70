package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// ChannelRequest names a channel by its key, or else by the channels that a buyer belongs to.
type ChannelRequest struct {
	EventID, ChannelKey string
	// Channels are the names of the channels that the buyer belongs to. The channel whose presale is next is chosen. If there is no
	// presale, the first of them that exists in the event is chosen.
	Channels []string
}

// ChannelAccess is what a channel's buyers need to choose seats.
type ChannelAccess struct {
	Channel string        `json:"channel"`
	Presale *Presale      `json:"presale,omitempty"` // nil: none
	SeatIDs []string      `json:"seat_ids"`          // in any status; a seat map shows the free ones as blocked. Never nil
	Areas   []AreaRequest `json:"areas,omitempty"`   // its free places
}

// ChannelAccess returns what a channel opens, and when. Errors: ErrUnknownEvent, ErrUnknownChannel, and read errors.
func (eng *Engine) ChannelAccess(ctx context.Context, r ChannelRequest) (a ChannelAccess, _ error) {
	e := instanceOf(eng)
	ref, _, err := e.find(ctx, catalog.EventID(r.EventID))
	if err == nil {
		err = cmp.Or(e.catalog.CheckVisible(ctx, ref), ref.CheckGuest(identityFrom(ctx)))
	}
	if err != nil {
		return a, err
	}
	var seats []uint32
	if err := txn.Read(ctx, ref, func(v txn.View) error {
		ev := v.Inventory()

		names := append([]string{v.Settings.NextPresale(r.Channels, v.Now)}, r.Channels...)
		if r.ChannelKey != "" {
			names = []string{ev.ChannelWithKey(settings.ChannelHash(v.ID, r.ChannelKey))}
		}

		// An unknown channel has a key of zeros.
		i := slices.IndexFunc(names, func(name string) bool { return ev.KeyOf(name) != [16]byte{} })
		if i < 0 {
			return ErrUnknownChannel
		}
		ref = v.Event
		a.Channel = names[i]
		if !v.Cancelled {
			seats, a.Areas = placesKeptFor(v, a.Channel)
		}
		return nil
	}); err != nil {
		return ChannelAccess{}, err
	}

	if p, has := ref.Settings.Presales[a.Channel]; has {
		a.Presale = &p
	}
	a.SeatIDs = append([]string{}, ref.SeatIDs(seats)...)
	return a, nil
}

func placesKeptFor(v txn.View, channel string) (seats []uint32, areas []AreaRequest) {
	ev := v.Inventory()
	for position := range uint32(v.Chart.Shown().Len()) {
		if seat := v.Chart.Number(position); ev.KeptFor(seat) == channel {
			seats = append(seats, seat)
		}
	}

	// Count only the channel's own places, without those on general sale.
	const fromOwnLine = true // as if the channel's own queue had admitted the buyer
	reach, _ := ev.ReachOf(v.Now, ev.KeyOf(channel), fromOwnLine)
	ownPlaces := inventory.Reach{Channel: reach.Channel, Only: true}
	for no, area := range v.Chart.Areas() {
		if free := ev.PlacesIn(uint32(no), ownPlaces); free > 0 {
			areas = append(areas, AreaRequest{AreaID: area.AreaID, Quantity: int(free)})
		}
	}
	return seats, areas
}

// openChannels looks up each part's key among the caller's channels. If a channel's line has admitted the holder, it rejects a
// part that is not for that channel.
func (c *claim) openChannels(ctx context.Context, channels []string) error {
	line := c.admission.line()
	for i := range c.parts {
		part := &c.parts[i]
		if !part.byChannel && line == "" {
			continue
		}

		if err := c.e.replicas.AwaitFreshness(ctx, part.ref.Group); err != nil {
			return err
		}
		now := c.e.replicas.Reader(part.ref.Group).Now()
		wrongChannel := false
		if err := txn.Group(c.e.replicas, part.ref.Group, func(s *shard.State) {
			event := s.Event(part.ref.No)

			if line == "" {
				part.item.Channel = event.KeyAt(now, &part.item, channels)
				return
			}

			if part.byChannel && slices.Contains(channels, line) {
				part.item.Channel = event.KeyOf(line)
			}
			if part.item.Channel == [16]byte{} {
				wrongChannel = true
				return
			}
			// A key that opens no channel is left for the log to reject.
			opened := event.ChannelWithKey(part.item.Channel)
			wrongChannel = opened != "" && opened != line
		}); err != nil {
			return err
		}
		if wrongChannel {
			return fmt.Errorf("%w: it is from the line of channel %s, so the claim needs that channel's key", ErrAdmissionForeign, line)
		}
	}
	return nil
}

// reach returns the seats among which the log would search for an item. It clears Only before the sale has begun, so that a quote
// sees the seats that will be on sale.
func (c *claim) reach(v txn.View, it *inventory.Item) inventory.Reach {
	r, begun := v.Inventory().ReachOf(v.Now, it.Channel, c.admission.line() != "")
	r.Only = r.Only && begun
	return r
}
