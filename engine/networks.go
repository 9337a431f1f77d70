package engine

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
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

	// Count the held places and the waiting list's entries.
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

	// Count the queue tickets, each of which stands for one buyer in the waiting room. The share that is shown is that of the
	// first line, the general one.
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

// shareOrZero returns a network's share as the API shows it, where 0 means that there is no limit.
func shareOrZero(s network.Share) int {
	if s == network.Unbounded {
		return 0
	}
	return int(s)
}

// linesInMemory returns the lines (queues) of an event's waiting room: the general line first, then the lines of channels, which
// are for the buyers of reserved seats. It leaves out the lines that were evicted from memory, which admit nobody.
func linesInMemory(rooms *waitroom.Rooms, event uint32) (lines []*waitroom.Room) {
	for _, no := range rooms.Family(event) {
		if _, evicted := rooms.Archived(no); !evicted {
			lines = append(lines, rooms.Room(no))
		}
	}
	return lines
}

// networkCounts holds the items of a guest.NetworkList while they are being counted. Their NetworkID is not set yet.
type networkCounts map[network.ID]guest.Network

// change applies a change to a network's counts, and adds the network if it is new.
func (all networkCounts) change(id network.ID, change func(*guest.Network)) {
	counts := all[id]
	change(&counts)
	all[id] = counts
}

// addTickets counts each network's queue tickets. A ticket is deferred if its network already had its share of the line, and is
// promoted when other tickets of that network leave.
func (all networkCounts) addTickets(lines []*waitroom.Room) {
	// A network that crowds a line is listed even if it has nothing else.
	for _, line := range lines {
		for _, id := range line.CrowdedNetworks() {
			all.change(id, func(*guest.Network) {}) // only adds the network
		}
	}

	// Add up the tickets of the listed networks over all lines.
	for _, line := range lines {
		for id := range all {
			queued, deferred := line.NetworkTickets(id)
			all.change(id, func(c *guest.Network) {
				c.Queued += queued
				c.Deferred += deferred
			})
		}
	}
}

// largest returns the networks that have the most, in descending order, and at most guest.MaxNetworksListed of them.
func (all networkCounts) largest() []guest.Network {
	total := func(id network.ID) int {
		c := all[id]
		return c.HeldPlaces + c.Queued + c.Deferred + c.Waitlisted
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

// parseNetworkID parses a network's public id: networkPrefix and eight hex digits. No network has the id 0.
func parseNetworkID(text string) (network.ID, error) {
	digits, prefixed := strings.CutPrefix(text, networkPrefix)
	id, err := strconv.ParseUint(digits, 16, network.IDBits)
	wellFormed := prefixed && len(digits) == 8 && err == nil
	if !wellFormed || id == 0 {
		return 0, input.Invalid("network_id", "is not the id of a network, such as net_1a2b3c4d")
	}
	return network.ID(id), nil
}
