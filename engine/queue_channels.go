package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/waitroom"
)

// A channel gets a line of its own if its buyers ask for one, or if it has a presale. The line admits to the channel's seats and,
// during a presale of all seats, to those of the general sale. Each line has its own draw and limits. A *catalog.Room or a *queue.Room
// is one line.

// ChannelLine is the line of a channel in a waiting room.
type ChannelLine struct {
	Channel string     `json:"channel"`
	LineID  string     `json:"line_id"`            // for WithLine
	OpensAt *time.Time `json:"opens_at,omitempty"` // as Room.Opens
	Waiting int        `json:"waiting"`            // in the lobby and in line
	Inside  int        `json:"inside"`             // admitted, or in their sessions
}

type lineKey struct{}

// WithLine returns a context in which Room, SetRoom, RoomDemand, Progress, DrawOf and WriteEntrants are about the line of a
// channel. lineID is from a Place or a ChannelLine; empty means the general line. For an unknown id they return ErrNoWaitingRoom.
func WithLine(ctx context.Context, lineID string) context.Context {
	return context.WithValue(ctx, lineKey{}, lineID)
}

func (e *instance) eventLine(ctx context.Context, eventID string) (*catalog.Event, *catalog.Room, error) {
	ref, room, err := e.eventRoom(ctx, eventID)
	if err != nil {
		return nil, nil, err
	}
	id, _ := ctx.Value(lineKey{}).(string)
	if id == "" {
		return ref, room, nil
	}
	err = e.replicas.RetryAfterCatchUp(ctx, ref.Group, func() error {
		lines, err := room.ChannelRooms(ctx, ref.No)
		if i := slices.IndexFunc(lines, func(r *queue.Room) bool { return r.LineID == id }); i >= 0 {
			room = &catalog.Room{Room: lines[i], Night: room.Night}
			return nil
		}
		return cmp.Or(err, fmt.Errorf("%w with this line: %s", ErrNoWaitingRoom, ref.ID))
	})
	return ref, room, err
}

func channelLines(ctx context.Context, ref *catalog.Event, room *catalog.Room) (lines []ChannelLine, _ error) {
	if room.Channel != "" || !identityFrom(ctx).IsStaffOf(ref.ID) {
		return nil, nil
	}
	rooms, err := room.ChannelRooms(ctx, ref.No)
	for _, r := range rooms {
		err = cmp.Or(err, r.View(func(line *waitroom.Room, now int64) {
			info := line.Info(now)
			lines = append(lines, ChannelLine{
				Channel: r.Channel, LineID: r.LineID, OpensAt: localtime.Optional(info.Config.OpensAt),
				Waiting: int(info.InLobby + info.Waiting + info.Deferred), Inside: int(info.Admitted + info.InShop),
			})
		}))
	}
	return lines, err
}

func mayJoinChannel(ref *catalog.Event, r *JoinRequest) bool {
	if r.ChannelKey != "" || r.Channel != "" {
		return true
	}

	// The holder's own channels count only for a presale.
	return len(r.Channels) > 0 && len(ref.Settings.Presales) > 0
}

// chooseLine returns the line that a holder joins. For a channel's line, it limits r.Nights to the events at which the holder has
// the channel.
func (e *instance) chooseLine(ctx context.Context, ref *catalog.Event, general *catalog.Room, r *JoinRequest) (*catalog.Room, error) {
	channel := ""
	askedForChannel := r.ChannelKey != "" || r.Channel != ""
	err := txn.Read(ctx, ref, func(v txn.View) error {
		ev := v.Inventory()
		channel = cmp.Or(r.Channel, v.Settings.NextPresale(r.Channels, v.Now))
		if r.ChannelKey != "" {
			channel = ev.ChannelWithKey(settings.ChannelHash(v.ID, r.ChannelKey))
		}
		if askedForChannel && ev.KeyOf(channel) == [16]byte{} { // only an unknown channel has no key
			return ErrUnknownChannel
		}
		return nil
	})
	if err != nil || channel == "" {
		return general, err
	}

	// Fall back to the general line if the channel has nothing to sell on any night.
	nights, err := e.channelNights(ctx, ref, channel, r)
	if err != nil {
		return nil, err
	}
	mayStillSell := func(id string) bool {
		spent, err := read(ctx, e, catalog.EventID(id), func(v txn.View, _ uint32) (bool, error) { return isSpent(v, channel), nil })
		return err != nil || !spent
	}
	spentEverywhere := !slices.ContainsFunc(nights, mayStillSell)
	if spentEverywhere && !general.IsInside(ref.No, channel, input.NFC(r.HolderID)) { // the last seats may be held for this very holder
		return general, nil
	}

	room, err := general.OpenChannel(ctx, ref.No, channel)
	if errors.Is(err, ErrTooManyLines) && !askedForChannel {
		return general, nil
	}
	r.Nights = nights
	return &catalog.Room{Room: room, Night: general.Night}, err
}

// isSpent reports whether a channel's buyers are better off in the general line.
func isSpent(v txn.View, channel string) bool {
	ev := v.Inventory()
	sale := ev.SaleOf(channel, v.Now)
	if sale.Over {
		return true
	}
	if hasPresale := v.Settings.NextPresale([]string{channel}, v.Now) != ""; hasPresale {
		return false
	}

	bothOpen := max(v.Now, ev.OnsaleAt(), sale.OpensAt)
	return ev.HasSeatsLeft() && !ev.SaleOf(channel, bothOpen).Left
}

// channelNights returns the wanted events at which the holder may buy from the channel. At another event, a channel of the same
// name may have another key or organizer.
func (e *instance) channelNights(ctx context.Context, ref *catalog.Event, channel string, r *JoinRequest) ([]string, error) {
	sharing, err := e.events.SharingRoom(ctx, ref)
	if err != nil {
		return nil, err
	}

	open := []string{ref.ID}
	err = txn.Group(e.replicas, ref.Group, func(s *shard.State) {
		for _, other := range sharing {
			if other.ID == ref.ID || s.Archived(other.No) || !identityFrom(ctx).Reaches(other.ID) {
				continue
			}
			key := s.Event(other.No).KeyOf(channel)
			hasChannel := key != [16]byte{}
			if !hasChannel {
				continue
			}
			if r.ChannelKey == "" || key == settings.ChannelHash(other.ID, r.ChannelKey) {
				open = append(open, other.ID)
			}
		}
	})
	if err != nil || len(r.Nights) == 0 {
		return open, err
	}

	wanted := slices.DeleteFunc(slices.Clone(r.Nights), func(id string) bool { return !slices.Contains(open, id) })
	if len(wanted) == 0 {
		return nil, input.Invalid("nights", "has no event of this waiting room that the channel is for")
	}
	return wanted, nil
}
