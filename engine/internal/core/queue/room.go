package queue

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/waitroom"
)

// Room is the handle of one line of a waiting room. It holds what never changes while the process runs. Everything else is read
// from the group's state.
type Room struct {
	ID      string // event/…, series/… or channel/…
	Group   int
	No      uint32
	Tiers   []string // Tiers[i] waits in lane i+1, and everybody else in lane 0
	Invited bool

	Channel string // empty for the general line
	General uint32 // the number of the general line
	LineID  string // a secret id of a channel's line, which hides its name and prices from buyers who do not wait in it

	q *Queues

	tokenFields string   // the JSON text that all of the room's admission tokens have between the key and the ticket
	secret      [32]byte // all the room's keys are derived from it
	keys        ticketKeys
	entrants    waitroom.EntrantKey

	// Each of these has its own lock.
	joins   joinQueue
	report  latestReport
	samples samples
}

func newRoom(q *Queues, group int, info *waitroom.RoomInfo) *Room {
	r := &Room{q: q, ID: info.ID, Group: group, No: info.No, Invited: info.Config.Invited, secret: info.Secret}
	id, _ := json.Marshal(r.ID) // it cannot fail for a string
	r.tokenFields = fmt.Sprintf(`,"g":%d,"r":%d,"epoch":"%x","room":%s,"t":"`, group, r.No, info.Epoch, id)
	for _, t := range info.Config.Tiers {
		r.Tiers = append(r.Tiers, t.Name)
	}

	r.keys.eras = info.Eras
	r.keys.firstLap = r.newCiphers(0)
	r.keys.numbering.Store(new(waitroom.Numbering))
	r.entrants = waitroom.NewEntrantKey(r.secret)

	r.Channel = info.Channel
	r.General = info.General
	if sum := r.derive("line " + r.Channel); r.Channel != "" {
		r.LineID = hex.EncodeToString(sum[:12])
	}
	return r
}

// derive returns a key for one purpose. One key reveals nothing about another.
func (r *Room) derive(purpose string) [32]byte {
	return sha256.Sum256(append(r.secret[:len(r.secret):len(r.secret)], "usher "+purpose...))
}

// View calls fn with the room in this process's most current replica, and the log time in unix ms.
func (r *Room) View(fn func(room *waitroom.Room, now int64)) error {
	return r.ViewIn(r.q.Replicas.Reader(r.Group), fn)
}

func (r *Room) ViewIn(g *raftfsm.Replica, fn func(room *waitroom.Room, now int64)) error {
	return viewRoom(g, r.No, func(room *waitroom.Room) {
		r.keys.follow(room)
		fn(room, g.Now())
	})
}

// viewRoom calls fn under the replica's lock. It returns replicas.ErrNotHere if the replica lacks the room.
func viewRoom(g *raftfsm.Replica, no uint32, fn func(*waitroom.Room)) error {
	var room *waitroom.Room
	defer g.PinRoom(no)()
	err := g.ViewRooms(func(rs *waitroom.Rooms) {
		room = rs.Room(no)
		if room != nil {
			fn(room)
		}
	})
	if err == nil && room == nil {
		err = fmt.Errorf("%w: waiting room %d is missing", replicas.ErrNotHere, no)
	}
	return err
}

// Info reads at the consistency level of ctx. now is the log time in unix ms.
func (r *Room) Info(ctx context.Context) (info waitroom.RoomInfo, now int64, err error) {
	if err := r.q.Replicas.AwaitFreshness(ctx, r.Group); err != nil {
		return info, 0, err
	}
	err = r.q.Replicas.RetryAfterCatchUp(ctx, r.Group, func() error {
		return r.View(func(room *waitroom.Room, at int64) {
			info = room.Info(at)
			now = at
		})
	})
	return info, now, err
}

func IsPaused(info *waitroom.RoomInfo) bool {
	return info.State == waitroom.Paused || info.State == waitroom.Closed
}

type TicketView struct {
	Ticket waitroom.TicketInfo
	Room   waitroom.RoomInfo
	Now    int64 // the group's log time, unix ms
}

// ReadTicket catches up with the leader if the replica lacks the ticket.
func (r *Room) ReadTicket(ctx context.Context, n uint32) (view TicketView, err error) {
	err = r.q.Replicas.RetryAfterCatchUp(ctx, r.Group, func() error {
		found := false
		if err := r.View(func(room *waitroom.Room, now int64) {
			view.Ticket, found = room.Ticket(n, now)
			view.Room = room.Info(now)
			view.Now = now
		}); err != nil || found {
			return err
		}
		return waitroom.ErrUnknownTicket
	})
	return view, err
}

// IsHolder reports whether ticket n is the holder's, or forgotten. It catches up as ReadTicket does.
func (r *Room) IsHolder(ctx context.Context, n uint32, holder string) (bool, error) {
	var ticket waitroom.Admission
	err := r.q.Replicas.RetryAfterCatchUp(ctx, r.Group, func() error {
		found := false
		if err := r.View(func(room *waitroom.Room, _ int64) { ticket, found = room.Admission(n) }); err != nil || found {
			return err
		}
		return waitroom.ErrUnknownTicket
	})
	if err != nil {
		return false, err
	}
	return ticket.State == waitroom.Forgotten || ticket.Entrant == r.EntrantID(holder), nil
}

func (r *Room) Shared() bool { return strings.HasPrefix(r.ID, "series/") }

// Tier returns "" for the general lane and for an unknown one.
func (r *Room) Tier(lane uint8) string {
	if lane == 0 || int(lane) > len(r.Tiers) {
		return ""
	}
	return r.Tiers[lane-1]
}

func (r *Room) EntrantID(holder string) [16]byte { return waitroom.HashHolder(&r.entrants, holder) }
