package engine

import (
	"context"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard/boxoffice"
)

const (
	// importBackoff is about how long an import first waits for another one that has reserved the same order. The wait doubles, so
	// that one of two calls that keep ending each other's attempts finishes.
	importBackoff    = 100 * time.Millisecond
	maxImportBackoff = 10 * time.Second
	// importGrace is how long the booking of reserved orders outlasts the caller's context, in a cluster that cannot store a decision.
	importGrace = 30 * time.Second
)

// run imports the orders. An attempt leaves an order undecided if another call has reserved it, or has ended the attempt.
func (m *importer) run(ctx context.Context, orders []importOrder) error {
	for backoff := importBackoff; ; backoff = min(2*backoff, maxImportBackoff) {
		if err := m.attempt(ctx, orders); err != nil {
			return err
		}
		orders = slices.DeleteFunc(orders, func(o importOrder) bool { return len(o.undecided()) == 0 })
		if len(orders) == 0 {
			return nil
		}
		if err := sleepInImport(ctx, backoff/2+rand.N(backoff)); err != nil {
			return err
		}
		if err := m.settleRivals(ctx, orders); err != nil {
			return err
		}
	}
}

// attempt imports the orders of several bookings by a two-phase commit, and then the others.
func (m *importer) attempt(ctx context.Context, orders []importOrder) error {
	// An order that is bound to fail reserves nothing, since it would keep seats from the others.
	if slices.ContainsFunc(orders, func(o importOrder) bool { return len(o) > 1 }) {
		clear(m.planned)
		for _, order := range orders {
			if err := m.predict(ctx, order); err != nil {
				return err
			}
		}
	}

	var several []importOrder
	var single []*importing
	for _, order := range orders {
		for _, item := range order {
			item.reserved = 0
		}
		order.failTogether()
		if undecided := order.undecided(); len(undecided) > 1 {
			several = append(several, undecided)
		} else {
			single = append(single, undecided...)
		}
	}
	if len(several) > 0 {
		if err := m.importTogether(ctx, several); err != nil {
			return err
		}
	}
	return m.commit(ctx, single, boxoffice.ImportBook, boxoffice.ImportAttempt{})
}

// importTogether reserves all bookings of the orders, and then books those of the orders that have all their reservations.
func (m *importer) importTogether(ctx context.Context, orders []importOrder) error {
	var items []*importing
	for orderNo, order := range orders {
		for _, item := range order {
			item.orderNo = uint32(orderNo)
			items = append(items, item)
		}
	}
	if !m.e.replicas.Supports(boxoffice.ImportSettleVersion) {
		return m.importWithOldNodes(ctx, orders, items)
	}

	attempt := boxoffice.ImportAttempt{ID: 1 + rand.Uint64N(math.MaxUint64), Home: uint32(items[0].nights[0].Group)}
	if err := m.commit(ctx, items, boxoffice.ImportReserve, attempt); err != nil {
		return err
	}
	proposal := boxoffice.ImportDecision{Commit: true}
	for orderNo, order := range orders {
		if order.failTogether() || !order.isReserved() {
			proposal.Refused = append(proposal.Refused, uint32(orderNo))
		}
	}

	items = slices.DeleteFunc(items, func(item *importing) bool { return item.reserved == 0 })
	if len(items) == 0 {
		return nil
	}
	return replicas.AfterSteps(m.commits, m.settle(ctx, attempt, proposal, items))
}

// isReserved reports whether each undecided item has a reservation.
func (o importOrder) isReserved() bool {
	return !slices.ContainsFunc(o.undecided(), func(item *importing) bool { return item.reserved == 0 })
}

// settle ends an attempt, and gives the reserved items that were imported their results.
func (m *importer) settle(ctx context.Context, attempt boxoffice.ImportAttempt, proposal boxoffice.ImportDecision, reserved []*importing) error {
	groups, err := m.awaitGroups(ctx, reserved)
	if err != nil {
		return err
	}
	decision, err := m.log().Settle(ctx, attempt, proposal, groups...)
	if err != nil {
		return err
	}

	for _, item := range reserved {
		if !decision.Imports(item.orderNo) {
			continue
		}
		if err := txn.Local(ctx, item.nights[0], func(v txn.View) error {
			// If the hold has been forgotten, the next attempt finds the booking.
			if hold, ok := v.Inventory().Hold(item.reserved); ok {
				item.setBooking(item.nights[0].BookingID(hold.Booking()), boxoffice.ImportNew)
			}
			return nil
		}); err != nil {
			return err
		}
	}
	return nil
}

// settleRivals ends the attempts of other calls that have reserved one of the orders. Such a call has usually crashed, and this one
// is its retry.
func (m *importer) settleRivals(ctx context.Context, orders []importOrder) error {
	var items []*importing
	for _, order := range orders {
		items = append(items, order.undecided()...)
	}
	_, err := m.awaitGroups(ctx, items)
	for _, item := range items {
		if err == nil {
			err = m.settleRival(ctx, item)
		}
	}

	// A rival may have imported an item as a later night of a booking.
	clear(m.before)
	for _, item := range items {
		if err == nil {
			err = m.findEarlierArrival(ctx, item)
		}
	}
	return replicas.AfterSteps(m.commits, err)
}

func (m *importer) settleRival(ctx context.Context, item *importing) error {
	var rival boxoffice.ImportAttempt
	found := false
	err := txn.Local(ctx, item.nights[0], func(v txn.View) error {
		rival, found = v.Office.ReservedBy(v.No, &item.booking)
		return nil
	})
	if err != nil || !found {
		return err
	}
	return m.log().GiveUp(ctx, rival, item.nights[0].Group)
}

// awaitGroups returns the items' groups, once this node's replicas of them show the import's commands.
func (m *importer) awaitGroups(ctx context.Context, items []*importing) (groups []int, _ error) {
	for _, item := range items {
		group := item.nights[0].Group
		if slices.Contains(groups, group) {
			continue
		}
		if err := m.e.replicas.AwaitWrites(ctx, group); err != nil {
			return nil, err
		}
		groups = append(groups, group)
	}
	return groups, nil
}

// log returns the engine's groups, with the throttle of imports.
func (m *importer) log() bookings.ImportLog {
	log := bookings.ImportLogOf(m.e.replicas)
	commit := log.Commit
	log.Commit = func(ctx context.Context, group int, c command.Command) error {
		return m.throttled(ctx, func() error { return commit(ctx, group, c) })
	}
	return log
}

// importWithOldNodes is importTogether during a rolling upgrade. Nothing completes it after a crash but a retry.
func (m *importer) importWithOldNodes(ctx context.Context, orders []importOrder, items []*importing) error {
	if err := m.commit(ctx, items, boxoffice.ImportReserve, boxoffice.ImportAttempt{}); err != nil {
		return err
	}

	var booked, released []*importing
	for _, order := range orders {
		reserved := slices.DeleteFunc(slices.Clone(order), func(item *importing) bool { return item.reserved == 0 })
		if order.failTogether() || !order.isReserved() {
			released = append(released, reserved...)
		} else {
			booked = append(booked, reserved...)
		}
	}

	// Stopping among these commands would leave a part of an order.
	lasting, cancel := context.WithTimeout(context.WithoutCancel(ctx), importGrace)
	defer cancel()
	if err := m.commit(lasting, booked, boxoffice.ImportBook, boxoffice.ImportAttempt{}); err != nil {
		return err
	}
	return m.commit(lasting, released, boxoffice.ImportRelease, boxoffice.ImportAttempt{})
}
