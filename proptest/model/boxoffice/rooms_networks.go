package boxoffice

import (
	"errors"
	"fmt"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/waitroom"
)

// NetworkHouse crowds a waiting room with the guests of a few networks, and checks what the manual promises them and the other buyers.
type NetworkHouse struct {
	*roomHouse
	guarantee  bool
	limit      uint32                  // places per holder
	holders    []string                // all who have ever joined
	marks      map[string]network.Mark // by holder, as of joining
	successors map[uint32]bool         // the tickets that were made by a takeover
}

// The house is small enough for the least shares to apply: 14 tickets and 30 places, and half of each for anonymous guests.
const (
	networkPlaces    = 200
	networkMaxActive = 24
	mostLiveTickets  = 80
)

// Only network 2 has confirmed guests. The mark 0 is that of a shop's buyer.
var networkMarks = []network.Mark{network.NewMark(1, false), network.NewMark(2, false), network.NewMark(2, true), 0}

// shareOf returns the part of a whole share that a network of networkMarks can reach.
func shareOf(id network.ID, whole uint32) uint32 {
	if id == 2 {
		return whole
	}
	return whole / 2
}

// NewNetworkHouse draws a limit, the largest of which exceeds both the anonymous share and a guest's tenth.
func NewNetworkHouse(d property.Dice) (*NetworkHouse, error) {
	base, err := newRoomHouse(d, 1, 1, networkPlaces, inventory.CountHolders)
	h := &NetworkHouse{
		roomHouse: base, guarantee: !property.OneIn(d, 3), limit: property.Pick[uint32](d, 1, 6, 6, 25),
		marks: map[string]network.Mark{}, successors: map[uint32]bool{},
	}
	err = errors.Join(err, h.addToRoom(0, waitroom.Config{Guarantee: h.guarantee, PerHolder: h.limit}))
	err = errors.Join(err, h.do(&waitroom.Set{Mask: waitroom.SetMaxActive, MaxActive: networkMaxActive}))
	if err == nil && property.OneIn(d, 8) {
		err = h.fillBehindOneNetwork()
	}
	return h, err
}

// fillBehindOneNetwork lets a network get above its share in the empty room, and then sends a shop's buyers for all places inside.
// Random steps seldom get there.
func (h *NetworkHouse) fillBehindOneNetwork() error {
	if err := errors.Join(h.joinMany(networkMarks[0], networkMaxActive), h.Verify(), h.admit()); err != nil {
		return err
	}
	return errors.Join(h.joinMany(0, networkMaxActive), h.Verify(), h.admit())
}

func (h *NetworkHouse) Actions() map[string]func() error {
	return map[string]func() error{
		"crowd joins": h.crowdJoins, "comes back": h.comeBack, "leave": h.leave, "admit": h.admit, "admit too": h.admit,
		"claim": h.claim, "claim too": h.claim, "grow": h.grow, "end a hold": h.endHold, "time passes": h.wait, "restart": h.Restart,
		"take over": h.takeOver,
	}
}

func (h *NetworkHouse) info() waitroom.RoomInfo { return h.First.Rooms.Room(0).Info(h.now) }

func (h *NetworkHouse) crowdJoins() error {
	return h.joinMany(property.Pick(h.Dice, networkMarks...), 1+h.Roll(16))
}

func (h *NetworkHouse) joinMany(m network.Mark, people int) (err error) {
	for range people {
		holder := fmt.Sprint("buyer ", len(h.holders))
		if info := h.info(); err != nil || info.Joined-info.Over >= mostLiveTickets {
			break
		}
		h.holders = append(h.holders, holder)
		h.marks[holder] = m
		err = h.join(holder)
	}
	return err
}

func (h *NetworkHouse) join(holder string) error {
	entrant := waitroom.Entrant{ID: waitroom.HashHolder(&roomKey, holder), Mark: h.marks[holder]}
	if h.guarantee && property.OneIn(h.Dice, 4) {
		entrant.Request = (&waitroom.Request{Quantity: uint8(min(h.limit, 8)), Apart: true}).Pack()
	}
	return h.do(&waitroom.Join{Requests: true, Marked: true, Entrants: []waitroom.Entrant{entrant}})
}

// comeBack gives up a hold owner's turn and joins again, as a bot that hoards places would.
func (h *NetworkHouse) comeBack() error {
	hold, ok := h.someHold(0)
	if !ok {
		return nil
	}
	n, _ := h.ticketOf(hold.Holder)
	return errors.Join(h.do(&waitroom.Leave{Ticket: n}), h.join(hold.Holder))
}

type liveTicket struct {
	waitroom.TicketInfo
	number uint32
	holder string
}

func (t *liveTicket) isInside() bool { return t.Deadline != 0 }

func (h *NetworkHouse) liveTickets() (live []liveTicket) {
	for _, holder := range h.holders {
		if n, info := h.ticketOf(holder); info.State <= waitroom.InShop || info.State == waitroom.Deferred {
			live = append(live, liveTicket{info, n, holder})
		}
	}
	return live
}

func (h *NetworkHouse) leave() error {
	live := h.liveTickets()
	if len(live) == 0 {
		return nil
	}
	return h.do(&waitroom.Leave{Ticket: property.Pick(h.Dice, live...).number})
}

// claim takes some of a promise, from any network. It must be granted.
func (h *NetworkHouse) claim() error {
	for _, t := range h.liveTickets() {
		if t.Guaranteed == 0 || t.Offer.Pending || property.OneIn(h.Dice, 2) {
			continue
		}
		places := property.Pick(h.Dice, 1, t.Guaranteed)
		c := &shard.Hold{Seats: []uint32{inventory.AreaCode(0, places)}, Holder: []byte(t.holder), TTL: 4 * minute, Admitted: true, Buyer: true}
		if t.Mark != 0 {
			c.Mark = network.NewMark(network.ID(1+h.Roll(3)), !t.Mark.IsAnonymous())
		}
		if places > h.First.State.Event(0).Area(0).Free() {
			return nil // the promise includes the house's one seat
		}
		h.sawIf(c.Mark != t.Mark, "claimed from another network")
		h.sawIf(c.Mark != 0 && places > inventory.LeastGuestSeats, "claimed more than a tenth")
		return h.do(c)
	}
	return nil
}

// grow adds the rest of its holder's promise to a hold. It must be granted.
func (h *NetworkHouse) grow() error {
	hold, ok := h.someHold(0)
	if !ok {
		return nil
	}
	_, t := h.ticketOf(hold.Holder)
	isStanding := len(hold.Seats) == 1 && isPlace(hold.Seats[0])
	if t.Guaranteed == 0 || !isStanding || t.Guaranteed > h.First.State.Event(0).Area(0).Free() {
		return nil
	}
	h.Seen["hold grown"]++
	places := inventory.AreaCode(0, inventory.People(hold.Seats)+t.Guaranteed)
	return h.do(&boxoffice.ChangeHold{Hold: hold.Number, Seats: []uint32{places}, Admitted: true, Buyer: true})
}

func (h *NetworkHouse) endHold() error {
	hold, ok := h.someHold(0)
	switch {
	case !ok:
		return nil
	case property.OneIn(h.Dice, 4):
		return h.do(&shard.Book{Hold: hold.Number})
	}
	return h.do(&shard.Release{Hold: hold.Number})
}

func (h *NetworkHouse) wait() error {
	h.now += property.Pick[int64](h.Dice, minute/10, minute/3, 2*minute)
	return errors.Join(h.do(&shard.Expire{Limit: 1000}), h.admit())
}

func (h *NetworkHouse) sawIf(happened bool, what string) {
	if happened {
		h.Seen[what]++
	}
}

type networkUse struct {
	inside uint32 // tickets
	places uint32 // held or promised
}

// uses returns what each network has. A place counts for the network from which its holder joined.
func (h *NetworkHouse) uses() map[network.ID]*networkUse {
	uses := map[network.ID]*networkUse{0: {}, 1: {}, 2: {}}
	for _, t := range h.liveTickets() {
		if t.isInside() {
			use := uses[t.Mark.Network()]
			use.inside++
			use.places += t.Guaranteed
			if t.Offer.Pending {
				use.places += uint32(t.Request.Quantity())
			}
		}
	}
	for _, hold := range h.liveHolds(0) {
		if m, isAccepted := h.marks[hold.Holder]; isAccepted {
			uses[m.Network()].places += inventory.People(hold.Seats)
		}
	}
	return uses
}

// admit admits buyers as the leader does, and checks that whoever still waits has a reason.
func (h *NetworkHouse) admit() error {
	for steps := 0; h.First.Rooms.Due(h.now); steps++ {
		if steps > 2*mostLiveTickets {
			return errors.New("the room stays due")
		}
		if err := errors.Join(h.do(&waitroom.Admit{Limit: 100}), h.Verify()); err != nil {
			return err
		}
	}
	info := h.info()
	if info.HeldByGuarantee || info.Left == 0 {
		return nil
	}

	// Only a full room may keep a ticket in line.
	inside := info.Admitted + info.InShop
	if info.Waiting > 0 && inside < networkMaxActive {
		return fmt.Errorf("%d wait, although only %d are inside", info.Waiting, inside)
	}
	uses := h.uses()
	h.sawIf(info.Waiting > 0 && uses[1].inside > shareOf(1, network.LeastEntries), "full with a network above its share")

	// While the room is less than half full, only a network's places may keep its guests out.
	if inside >= networkMaxActive/2 {
		return nil
	}
	halfIsPromised := h.guarantee && 2*(info.Promised+h.limit) > h.First.State.Event(0).FreePlaces()
	for _, t := range h.liveTickets() {
		if t.isInside() || halfIsPromised {
			continue
		}
		used := uses[t.Mark.Network()].places
		if !h.guarantee || used+h.limit <= max(network.Share(30).For(t.Mark), h.limit) {
			return fmt.Errorf("%s is kept out, although the network has only %d places", t.holder, used)
		}
		h.Seen["waits for the network's places"]++
	}
	return nil
}

func (h *NetworkHouse) Verify() error {
	if err := errors.Join(h.Check(), h.Second.Check()); err != nil {
		return err
	}
	for id, use := range h.uses() {
		if id != 0 && use.places > max(shareOf(id, 30), h.limit) {
			return fmt.Errorf("network %d holds or is promised %d places", id, use.places)
		}
		// With a guarantee, tickets that have waited for their network's places come on top.
		if id != 0 && !h.guarantee && use.inside > max(shareOf(id, network.LeastEntries), networkMaxActive/2) {
			return fmt.Errorf("network %d has %d inside, which leaves others less than half of the room", id, use.inside)
		}
	}

	live := h.liveTickets()
	for _, t := range live {
		if t.Offer.Miss == waitroom.MissNetwork {
			return fmt.Errorf("the request of %s is refused in a guaranteed turn", t.holder)
		}
		for _, later := range live {
			cameLater := later.number > t.number && !h.successors[later.number] // a successor has the place of an earlier ticket
			if cameLater && later.Mark == t.Mark && later.isInside() && !t.isInside() {
				return fmt.Errorf("%s has overtaken %s of the same network", later.holder, t.holder)
			}
		}
	}

	if info := h.info(); info.Admitted+info.InShop > networkMaxActive {
		return fmt.Errorf("%d are inside", info.Admitted+info.InShop)
	}
	return nil
}
