package queue

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// Room is the handle of one line of a waiting room: the general line, or that of a channel, which is a set of reserved seats. It
// holds what never changes while the process runs. Everything else is read from the state of the room's group.
type Room struct {
	ID          string // event/…, series/… or channel/…
	Group       int
	No          uint32   // in its group
	Tiers       []string // each tier waits in its own lane: Tiers[i] in lane i+1, and everybody else in lane 0
	Invited     bool     // as in waitroom.Config
	Channel     string   // empty for the general line
	General     uint32   // the number of the room's general line
	LineID      string   // with a Channel: a secret of those who wait in it, which keeps its prices and its name from others
	q           *Queues
	tokenFields string              // the fields of a token's payload between the key and the ticket
	secret      [32]byte            // all the room's keys are derived from it
	tickets     publicid.Ciphers    // for the ids of queue tickets
	entrants    waitroom.EntrantKey // for the hashes of holders
	joins       joinQueue
	report      latestReport
	samples     samples
}

func newRoom(q *Queues, group int, info *waitroom.RoomInfo) (*Room, error) {
	r := &Room{q: q, ID: info.ID, Group: group, No: info.No, Invited: info.Config.Invited, secret: info.Secret}
	id, _ := json.Marshal(r.ID) // it cannot fail for a string
	r.tokenFields = fmt.Sprintf(`,"g":%d,"r":%d,"epoch":"%x","room":%s,"t":"`, group, r.No, info.Epoch, id)
	for _, t := range info.Config.Tiers {
		r.Tiers = append(r.Tiers, t.Name)
	}

	// Derive the keys. An era is the time between two restores, and has a cipher of its own.
	eras := make([]inventory.Era, len(info.Eras))
	for i, era := range info.Eras {
		eras[i] = inventory.Era{Hold: uint64(era.First), Salt: era.Salt}
	}
	var err error
	r.tickets, err = publicid.NewCiphers(r.derive("ticket ids"), eras)
	if err != nil {
		return nil, err
	}
	r.entrants = waitroom.NewEntrantKey(r.secret)

	r.Channel = info.Channel
	r.General = info.General
	if sum := r.derive("line " + r.Channel); r.Channel != "" {
		r.LineID = hex.EncodeToString(sum[:12])
	}
	return r, nil
}

// derive returns a key for one purpose. One key reveals nothing about another.
func (r *Room) derive(purpose string) [32]byte {
	return sha256.Sum256(append(r.secret[:len(r.secret):len(r.secret)], "usher "+purpose...))
}

// View calls fn with the room as this process's most current replica has it, and with the group's log time in Unix milliseconds.
func (r *Room) View(fn func(room *waitroom.Room, now int64)) error {
	return r.ViewIn(r.q.Replicas.Reader(r.Group), fn)
}

// ViewIn calls fn with the room as the replica g has it, which may be behind.
func (r *Room) ViewIn(g *raftfsm.Group, fn func(room *waitroom.Room, now int64)) error {
	return viewRoom(g, r.No, func(room *waitroom.Room) { fn(room, g.Now()) })
}

// viewRoom calls fn with room no of a replica, while that is locked. It returns replicas.ErrNotHere if the replica does not have
// the room.
func viewRoom(g *raftfsm.Group, no uint32, fn func(*waitroom.Room)) error {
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

// Info returns the present state of the room, as new as the context asks for.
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

// IsPaused reports whether an operator has stopped a room's admissions.
func IsPaused(info *waitroom.RoomInfo) bool {
	return info.State == waitroom.Paused || info.State == waitroom.Closed
}

// TicketView is the state of a queue ticket and its room at one moment.
type TicketView struct {
	Ticket waitroom.TicketInfo
	Room   waitroom.RoomInfo
	Now    int64 // the group's log time, unix ms
}

// ReadTicket returns the state of a queue ticket. A replica that does not have the ticket first catches
// up with the leader.
func (r *Room) ReadTicket(ctx context.Context, n uint32) (s TicketView, err error) {
	err = r.q.Replicas.RetryAfterCatchUp(ctx, r.Group, func() error {
		found := false
		if err := r.View(func(room *waitroom.Room, now int64) {
			s.Ticket, found = room.Ticket(n, now)
			s.Room = room.Info(now)
			s.Now = now
		}); err != nil || found {
			return err
		}
		return waitroom.ErrUnknownTicket
	})
	return s, err
}

// Shared reports whether the room belongs to a series.
func (r *Room) Shared() bool { return strings.HasPrefix(r.ID, "series/") }

// Tier returns the name of a lane, or "".
func (r *Room) Tier(lane uint8) string {
	if lane == 0 || int(lane) > len(r.Tiers) {
		return ""
	}
	return r.Tiers[lane-1]
}

// TicketID returns the id of the queue ticket with number n.
func (r *Room) TicketID(n uint32) string {
	return r.tickets.ID(publicid.QueueTicket, r.Group, r.No, n)
}

// PutTicketID writes the id of the queue ticket with number n into text, for callers that write
// many ids into one buffer.
func (r *Room) PutTicketID(text *[publicid.Len]byte, n uint32) {
	r.tickets.Put(text, publicid.QueueTicket, r.Group, r.No, n)
}

// TicketNumber reverses TicketID. ok is false for a forged queue ticket, or one of another room.
func (r *Room) TicketNumber(ticket string) (n uint32, ok bool) {
	id, ok := publicid.Parse(publicid.QueueTicket, ticket)
	if !ok || id.Group != r.Group || id.Event != r.No {
		return 0, false
	}
	return id.Number, id.MadeWith(&r.tickets)
}

// EntrantID returns the hash by which the room knows a holder.
func (r *Room) EntrantID(holder string) [16]byte { return waitroom.HashHolder(&r.entrants, holder) }
