package engine

import (
	"cmp"
	"context"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/inventory"
)

// This file tells a buyer which places a channel opens to them. A channel is a set of seats and standing places that are reserved
// for buyers who know its key, or who belong to it. Its presale, if any, is the time in which they may buy.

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

		// List the candidates: the channel that the key opens, or else the buyer's channels, beginning with the one whose presale
		// is next.
		names := append([]string{v.Settings.NextPresale(r.Channels, v.Now)}, r.Channels...)
		if r.ChannelKey != "" {
			names = []string{ev.ChannelWithKey(settings.ChannelHash(v.ID, r.ChannelKey))}
		}

		// Take the first candidate that exists. An unknown channel has a key of zeros.
		i := slices.IndexFunc(names, func(name string) bool { return ev.KeyOf(name) != [16]byte{} })
		if i < 0 {
			return ErrUnknownChannel
		}
		ref = v.Event
		a.Channel = names[i]
		seats, a.Areas = placesKeptFor(v, a.Channel)
		return nil
	}); err != nil {
		return ChannelAccess{}, err
	}

	// Add the presale, and convert the seats' numbers to ids. ref is now the version of the event that the seats were read from.
	if p, has := ref.Settings.Presales[a.Channel]; has {
		a.Presale = &p
	}
	a.SeatIDs = append([]string{}, ref.SeatIDs(seats)...)
	return a, nil
}

// placesKeptFor returns a channel's seats in chart order, and its free places.
func placesKeptFor(v txn.View, channel string) (seats []uint32, areas []AreaRequest) {
	ev := v.Inventory()
	for position := range uint32(v.Chart.Shown().Len()) {
		if seat := v.Chart.Number(position); ev.KeptFor(seat) == channel {
			seats = append(seats, seat)
		}
	}

	// Count only the channel's own free places in each area, without those on general sale. A Reach says which places a claim may
	// take, and the one for the channel's key provides the channel's number.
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
