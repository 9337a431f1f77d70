package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/waitroom"
)

// Networks returns the networks whose guests have the most of an event: held places, queue tickets and entries on the waiting list. A
// network is an IPv4 address or an IPv6 prefix (see [guest.NetworkOf]), which the engine learns from Caller.Address.
//
// Errors: ErrUnknownEvent, and read errors.
func (a *Admin) Networks(ctx context.Context, eventID string) (guest.NetworkList, error) {
	e := instanceOf(a.eng)
	event, _, err := e.find(ctx, catalog.EventID(eventID))
	if err != nil {
		return guest.NetworkList{}, err
	}

	var list guest.NetworkList
	found := networkCounts{}
	err = txn.Read(ctx, event, func(v txn.View) error {
		clear(found) // Read may call this function a second time
		list.Percent = int(v.Inventory().HoldLimits().Guests.SharePercent())
		list.PlacesShare = shareOrZero(v.Inventory().NetworkShare())
		for id, held := range v.Inventory().SeatsByNetwork() {
			found.change(id, func(c *guest.Network) { c.HeldPlaces = int(held) })
		}
		for id, parties := range v.Office.PartiesByNetwork(v.No) {
			found.change(id, func(c *guest.Network) { c.Waitlisted = len(parties) })
		}
		return nil
	})
	if err != nil {
		return guest.NetworkList{}, err
	}

	// The queue's share that is shown is that of the general line.
	group := e.replicas.Reader(event.Group)
	now := group.Now()
	err = group.ViewRooms(func(rooms *waitroom.Rooms) {
		lines := linesInMemory(rooms, event.No)
		if len(lines) > 0 {
			list.QueueShare = shareOrZero(lines[0].NetworkShare(now))
		}
		found.addTickets(lines)
	})
	if err != nil {
		return guest.NetworkList{}, err
	}
	list.Items = found.largest()
	return list, nil
}

func shareOrZero(s network.Share) int {
	if s == network.Unbounded {
		return 0
	}
	return int(s)
}

// linesInMemory returns the lines of an event's waiting room, the general one first. It leaves out evicted lines, which admit nobody.
func linesInMemory(rooms *waitroom.Rooms, event uint32) (lines []*waitroom.Room) {
	for _, no := range rooms.Family(event) {
		if _, evicted := rooms.Archived(no); !evicted {
			lines = append(lines, rooms.Room(no))
		}
	}
	return lines
}

type networkCounts map[network.ID]guest.Network

func (all networkCounts) change(id network.ID, change func(*guest.Network)) {
	counts := all[id]
	change(&counts)
	all[id] = counts
}

func (all networkCounts) addTickets(lines []*waitroom.Room) {
	// A network that crowds a line is listed even if it has nothing else.
	for _, line := range lines {
		for _, id := range line.CrowdedNetworks() {
			all.change(id, func(*guest.Network) {})
		}
	}

	for _, line := range lines {
		for id := range all {
			queued, inside, deferred := line.NetworkTickets(id)
			all.change(id, func(c *guest.Network) {
				c.Queued += queued
				c.Inside += inside
				c.Deferred += deferred
			})
		}
	}
}

func (all networkCounts) largest() []guest.Network {
	total := func(id network.ID) int {
		c := all[id]
		return c.HeldPlaces + c.Queued + c.Inside + c.Deferred + c.Waitlisted
	}
	ids := slices.SortedFunc(maps.Keys(all), func(a, b network.ID) int { return cmp.Or(cmp.Compare(total(b), total(a)), cmp.Compare(a, b)) })
	items := []guest.Network{}
	for _, id := range ids[:min(len(ids), guest.MaxNetworksListed)] {
		item := all[id]
		item.NetworkID = fmt.Sprintf("%s%08x", networkPrefix, uint32(id))
		items = append(items, item)
	}
	return items
}

const networkPrefix = "net_"

// parseNetworkID parses a network's public id. No network has the id 0.
func parseNetworkID(text string) (network.ID, error) {
	digits, prefixed := strings.CutPrefix(text, networkPrefix)
	id, err := strconv.ParseUint(digits, 16, network.IDBits)
	wellFormed := prefixed && len(digits) == 8 && err == nil
	if !wellFormed || id == 0 {
		return 0, input.Invalid("network_id", "is not the id of a network, such as net_1a2b3c4d")
	}
	return network.ID(id), nil
}

// RemoveNetwork ends what the guests of a network have of an event: their entries on its waiting list, their positions in its waiting room, which
// the nights of a series may share, and their unpaid holds. Bookings stay, and so do holds that are being paid for. The guests can come
// back, behind everybody who waits. Errors: *InvalidError, ErrUnknownEvent, and consensus errors.
func (a *Admin) RemoveNetwork(ctx context.Context, r guest.NetworkRemoval) (guest.RemovedNetwork, error) {
	e := instanceOf(a.eng)
	id, invalid := parseNetworkID(r.NetworkID)
	ref, _, err := e.find(ctx, catalog.EventID(r.EventID), invalid)
	if err != nil || replicas.IsRepeat(ctx) {
		return guest.RemovedNetwork{}, err
	}

	// The holds come last, or their seats would be offered to the network's own parties and tickets.
	removal := networkRemoval{e: e, ref: ref, id: id}
	steps := []func(context.Context) error{removal.endParties, removal.endTickets, removal.endHolds}
	for stepsDone, step := range steps {
		err := e.replicas.CatchUp(ctx, ref.Group, replicas.Linearizable)
		if err == nil {
			err = step(ctx)
		}
		if err != nil {
			return guest.RemovedNetwork{}, replicas.AfterSteps(stepsDone, err)
		}
	}
	return removal.removed, replicas.Applied(e.replicas.AwaitWrites(ctx, ref.Group))
}

// networkRemoval sends the commands that the guests could send themselves.
type networkRemoval struct {
	e       *instance
	ref     *catalog.Event
	id      network.ID
	removed guest.RemovedNetwork
}

const (
	ticketsPerScan = 1 << 17 // with one lock of the group
	holdsPerScan   = 1 << 12 // with one lock of the group
	removedAtOnce  = 512     // releases in flight
)

func (r *networkRemoval) endParties(ctx context.Context) error {
	var leaves []command.Command
	err := txn.Local(ctx, r.ref, func(v txn.View) error {
		for id, parties := range v.Office.PartiesByNetwork(v.No) {
			if id == r.id {
				leaves = convert(parties, func(party uint32) command.Command { return &boxoffice.LeaveWaitlist{Event: v.No, Party: party} })
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	r.removed.Waitlisted, err = r.e.replicas.CommitMany(ctx, r.ref.Group, leaves)
	return err
}

func (r *networkRemoval) endTickets(ctx context.Context) error {
	group := r.e.replicas.Reader(r.ref.Group)
	var lines []uint32
	if err := group.ViewRooms(func(rooms *waitroom.Rooms) { lines = rooms.Family(r.ref.No) }); err != nil {
		return err
	}

	// Deferred tickets leave first, or they would be promoted when the others leave.
	var deferred, queued []command.Command
	for _, line := range lines {
		addLeave := func(ticket uint32, state waitroom.TicketState) {
			leave := &waitroom.Leave{Room: line, Ticket: ticket}
			if state == waitroom.Deferred {
				deferred = append(deferred, leave)
			} else {
				queued = append(queued, leave)
			}
		}
		for from := uint32(1); from != 0; { // a scan returns 0 at the end
			err := group.ViewRooms(func(rooms *waitroom.Rooms) {
				from = rooms.Room(line).TicketsOfNetwork(r.id, from, ticketsPerScan, addLeave)
			})
			if err != nil {
				return err
			}
		}
	}

	var err error
	r.removed.Queued, err = r.e.replicas.CommitMany(ctx, r.ref.Group, append(deferred, queued...))
	return err
}

func (r *networkRemoval) endHolds(ctx context.Context) error {
	numbers, err := r.findHolds(ctx)
	if err != nil {
		return err
	}
	for chunk := range slices.Chunk(numbers, removedAtOnce) {
		var releases []ReleaseRequest
		for _, n := range chunk {
			release, kept, err := r.releaseOf(ctx, n)
			if err != nil {
				return err
			}
			if kept {
				r.removed.HoldsKept++
			} else {
				releases = append(releases, release)
			}
		}

		// A hold that was booked meanwhile stays, and is not counted.
		for _, err := range r.e.ReleaseMany(ctx, releases) {
			if err != nil && !errors.Is(err, ErrAlreadyBooked) {
				return err
			}
			r.removed.Holds += countIf(err == nil)
		}
	}
	return nil
}

// findHolds scans in rounds, so that the group is never locked for long.
func (r *networkRemoval) findHolds(ctx context.Context) (numbers []uint32, _ error) {
	for cursor, more := uint32(0), true; more; {
		err := txn.Local(ctx, r.ref, func(v txn.View) error {
			for scanned := 0; more && scanned < holdsPerScan; scanned++ {
				cursor = v.Inventory().NextHeld(cursor)
				hold, found := v.Inventory().Hold(cursor)
				if found && hold.Mark().Network() == r.id {
					numbers = append(numbers, cursor)
				}
				more = found
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return numbers, nil
}

// releaseOf returns the request that releases the whole reservation of hold n. kept is true if the hold is being paid for, or its
// reservation is not complete yet.
func (r *networkRemoval) releaseOf(ctx context.Context, n uint32) (release ReleaseRequest, kept bool, _ error) {
	whole, err := records.WholeHold(ctx, records.Ref{Event: r.ref, Number: n})
	if errors.Is(err, ErrUnknownHold) {
		return release, true, nil
	}
	if err != nil {
		return release, false, err
	}
	err = txn.Local(ctx, whole.Event, func(v txn.View) error {
		h, found := v.Inventory().Hold(whole.Number)
		kept = !found || h.Paying()
		release = ReleaseRequest{HoldID: v.HoldID(whole.Number), FencingToken: v.Inventory().Token(whole.Number)}
		return nil
	})
	return release, kept, err
}
