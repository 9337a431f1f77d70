package shard

import (
	"errors"
	"fmt"

	"github.com/usherhq/usher/shard/inventory"
)

// A deleted event leaves a tombstone: an empty event under the same number. A later event may reuse the ID, so a retried command
// cannot find the tombstone by the ID alone. Each tombstone is therefore indexed twice: by the event's secret, which a retried
// CreateEvent carries, and by the "placement", which boxoffice.DeleteEvent and its retries carry.

var (
	// ErrEventInUse means that an event cannot be deleted. The error that wraps it says why.
	ErrEventInUse = errors.New("usher: the event cannot be deleted")
	// ErrEventDeleted means that a request to create an event was applied before, and the event has been deleted since.
	ErrEventDeleted = errors.New("usher: the event that this request created has been deleted")
)

// The reasons for ErrEventInUse.
var (
	ErrHasBookings = fmt.Errorf("%w: it has bookings, and cancelled ones count too. Cancel the event instead", ErrEventInUse)
	ErrHasPayments = fmt.Errorf("%w: a payment for it is in progress, or ended less than 24 hours ago and may still succeed", ErrEventInUse)
	ErrHasEndings  = fmt.Errorf("%w: one of its payments was resolved by an operator, is disputed or has a failed refund, and that record is kept", ErrEventInUse)
	ErrHasBundles  = fmt.Errorf("%w: it has holds that include other events. Cancel the event, which releases them", ErrEventInUse)
)

type incarnation struct {
	id   string
	mark [16]byte // the placement, or the start of the secret
}

func markOf(secret [32]byte) [16]byte { return [16]byte(secret[:]) }

// Deleted reports whether event no was deleted, without loading it.
func (s *State) Deleted(no uint32) bool {
	if a := s.archive.get(no); a != nil {
		return a.Deleted
	}
	return int(no) < len(s.events) && s.events[no].Deleted()
}

// Live returns event no for reading, or nil if the event does not exist or was deleted.
func (s *State) Live(no uint32) *inventory.Event {
	if e := s.Event(no); e != nil && !e.Deleted() {
		return e
	}
	return nil
}

// FindDeleted returns the number of the event that DeleteEvent has deleted with this id and placement.
func (s *State) FindDeleted(id string, placement [16]byte) (uint32, bool) {
	no, ok := s.deleted[incarnation{id, placement}]
	return no, ok
}

func (s *State) indexTombstone(t *inventory.Event) {
	if s.deleted == nil {
		s.deleted = make(map[incarnation]uint32)
	}
	s.deleted[incarnation{t.ID(), t.Epoch()}] = t.No()
	s.deleted[incarnation{t.ID(), markOf(t.Secret())}] = t.No()
}

// RefuseDeletion returns why an event cannot be deleted, or nil: no money and no other event may depend on it. The caller has
// ended its expired holds. Read-only.
func (s *State) RefuseDeletion(now int64, event uint32) error {
	e := s.at(event)
	if e.Bookings() > 0 {
		return ErrHasBookings
	}
	if e.LastHold() == 0 {
		return nil
	}

	// Records of money must not lose their event.
	for _, r := range s.endings.All() {
		if r.event == event {
			return ErrHasEndings
		}
	}
	for _, r := range s.disputes.All() {
		if r.Event == event {
			return ErrHasEndings
		}
	}
	for _, r := range s.FailedRefunds() {
		if r.Event == event {
			return ErrHasEndings
		}
	}
	for _, r := range s.checkouts.All() {
		if r.event == event && r.KeptUntil() > now {
			return ErrHasPayments
		}
	}

	for _, h := range e.Holds() {
		if h.State() == inventory.HoldHeld && h.Bundle() != 0 {
			return ErrHasBundles
		}
	}
	return nil
}

// DeleteEvent replaces an event by a tombstone, and frees its ID. The caller has checked RefuseDeletion. The tombstone stores
// placement as its epoch, and meta as its metadata.
func (s *State) DeleteEvent(now int64, event uint32, placement [16]byte, meta []byte) {
	tombstone := s.own(event).Tombstone(now, placement, meta)
	s.events[event] = tombstone
	delete(s.byID, tombstone.ID())
	delete(s.archive.watched, event)
	s.indexTombstone(tombstone)
	s.indexes.forget(event)
	s.scratch.Forget(event)
	s.Notify(now, event, inventory.NewsEventDeleted, 0)
}

// DropCharts removes the charts and plans with these sums, which no event may need.
func (s *State) DropCharts(sums ...[32]byte) {
	s.Charts.Drop(sums...)
	for _, sum := range sums {
		delete(s.plans, sum)
	}
}

func (s *State) checkTombstone(tombstone *inventory.Event) error {
	_, found := s.FindDeleted(tombstone.ID(), tombstone.Epoch())
	isEmpty := tombstone.Seats() == 0 && tombstone.LastHold() == 0 && tombstone.Bookings() == 0
	saleHasEnd := tombstone.OffsaleAt() != 0
	if !found || !isEmpty || !saleHasEnd {
		return fmt.Errorf("deleted event %s has %d seats, %d holds and %d bookings (indexed: %v)", tombstone.ID(), tombstone.Seats(), tombstone.LastHold(), tombstone.Bookings(), found)
	}
	return nil
}
