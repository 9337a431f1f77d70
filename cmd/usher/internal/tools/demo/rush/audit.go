package rush

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/tools/demo/cluster"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/history"
)

// Audit is the result of comparing the buyers' own record of acknowledged purchases with the replicas.
type Audit struct {
	At    int64 `json:"at"` // Unix time in milliseconds
	Sales int   `json:"sales"`
	Seats int   `json:"seats"`
	// SoldTwice counts the seats that two buyers were told are theirs, or that a replica has in two bookings.
	SoldTwice int `json:"sold_twice"`
	// SalesLost counts the acknowledged purchases that at least one replica does not have.
	SalesLost int `json:"sales_lost"`
	// DigestsAgree says whether the checked replicas have the same state at the log entry DigestIndex.
	DigestsAgree bool           `json:"digests_agree"`
	DigestIndex  uint64         `json:"digest_index"`
	Replicas     []ReplicaAudit `json:"replicas"`
	// Planted is true after [Rush.Plant].
	Planted bool `json:"planted"`
}

type ReplicaAudit struct {
	Node string `json:"node"`
	// Checked is false for a node that was down. The other fields are then empty.
	Checked   bool   `json:"checked"`
	SalesLost int    `json:"sales_lost"`
	Digest    string `json:"digest"`
}

func (a *Audit) Checked() (n int) {
	for _, replica := range a.Replicas {
		if replica.Checked {
			n++
		}
	}
	return n
}

func (a *Audit) Err() error {
	switch {
	case a.SoldTwice > 0 || a.SalesLost > 0:
		return fmt.Errorf("the audit has failed: %s sold twice, %s lost", cli.Counted(a.SoldTwice, "seat"), cli.Counted(a.SalesLost, "sale"))
	case !a.DigestsAgree:
		return fmt.Errorf("the audit has failed: the replicas differ at log entry %d", a.DigestIndex)
	}
	return nil
}

// Audit compares the buyers' record with each connected node, while the sale may go on. After an outage it starts again, until
// ctx ends.
func (r *Rush) Audit(ctx context.Context) (*Audit, error) {
	return cluster.Retry(ctx, r.cfg.Cluster, func(context.Context, *engine.Engine) (*Audit, error) { return r.auditOnce() })
}

func (r *Rush) auditOnce() (*Audit, error) {
	// The record is read first, so that a linearizable read on any node must show all of it.
	sales, planted := r.record.read()
	a := &Audit{Sales: len(sales), Planted: planted}
	found := findings{soldTwice: map[string]bool{}, lost: map[int]bool{}}

	for _, node := range r.cfg.Cluster.Status(r.Group) {
		replica := ReplicaAudit{Node: node.ID, Checked: node.State.Connected()}
		if replica.Checked {
			stored, err := r.readBookings(node.Endpoint, sales)
			if err != nil {
				return nil, err
			}
			replica.SalesLost = found.compare(sales, stored)
		}
		a.Replicas = append(a.Replicas, replica)
	}
	if err := r.compareDigests(a); err != nil {
		return nil, err
	}

	for _, s := range sales {
		a.Seats += len(s.seatIDs)
	}
	a.SoldTwice = len(found.soldTwice)
	a.SalesLost = len(found.lost)
	a.At = time.Now().UnixMilli()
	return a, nil
}

type storedBooking struct {
	holdID  string
	seatIDs []string // without those that were cancelled
	changed bool     // cancelled or moved on purpose, for example in the console
}

func (b *storedBooking) has(s sale) bool {
	if b.changed {
		return true
	}
	lacksSeat := slices.ContainsFunc(s.seatIDs, func(id string) bool { return !slices.Contains(b.seatIDs, id) })
	return b.holdID == s.holdID && !lacksSeat
}

func (r *Rush) readBookings(node *cluster.Endpoint, sales []sale) (map[string]*storedBooking, error) {
	if err := node.Engine.Ready(); err != nil {
		return nil, err
	}
	ctx := engine.WithConsistency(node.Reachable, engine.Linearizable)
	stored := make(map[string]*storedBooking, len(sales))
	query := engine.BookingQuery{EventID: r.EventID, Limit: 1000}
	for {
		page, err := node.Engine.Bookings(ctx, query)
		if err != nil {
			return nil, err
		}
		for i := range page.Items {
			b := &page.Items[i]
			stored[b.BookingID] = &storedBooking{holdID: b.HoldID}
			if b.Status == engine.BookingBooked {
				stored[b.BookingID].seatIDs = b.SeatIDs
			}
		}
		if page.Next == "" {
			break
		}
		query.After = page.Next
	}

	// A booking that does not match its sale is excused if its history shows a deliberate change.
	for _, s := range sales {
		if b := stored[s.bookingID]; b != nil && !b.has(s) {
			past, err := boxoffice.Of(node.Engine).BookingHistory(ctx, s.bookingID)
			if err != nil {
				return nil, err
			}
			b.changed = slices.ContainsFunc(past.Items, func(item history.Item) bool { return slices.Contains(seatChanges, item.Type) })
		}
	}
	return stored, nil
}

var seatChanges = []history.Type{history.Moved, history.TicketsCancelled, history.Cancelled, history.Listed, history.Resold, history.EventCancelled}

type findings struct {
	soldTwice map[string]bool
	lost      map[int]bool // by the sale's index in the record
}

func (f *findings) compare(sales []sale, stored map[string]*storedBooking) (lost int) {
	// Every acknowledged sale must be on the replica, and no seat may have been promised twice. A seat that its booking has given up
	// on purpose may be sold again.
	promised := map[string]bool{}
	for i, s := range sales {
		b := stored[s.bookingID]
		if b == nil || !b.has(s) {
			f.lost[i] = true
			lost++
		}
		for _, seat := range s.seatIDs {
			givenUp := b != nil && b.changed && !slices.Contains(b.seatIDs, seat)
			if !givenUp {
				f.noteSeat(promised, seat)
			}
		}
	}

	// No seat may be in two of the replica's bookings either. These include the visitor's own, which the record lacks.
	booked := map[string]bool{}
	for _, b := range stored {
		for _, seat := range b.seatIDs {
			f.noteSeat(booked, seat)
		}
	}
	return lost
}

func (f *findings) noteSeat(taken map[string]bool, seat string) {
	if taken[seat] {
		f.soldTwice[seat] = true
	}
	taken[seat] = true
}

func (r *Rush) compareDigests(a *Audit) error {
	leader, ok := r.cfg.Cluster.Leader(r.Group)
	if !ok {
		return engine.ErrNoQuorum
	}
	if err := leader.Engine.Groups().RecordChecksum(leader.Reachable, r.Group); err != nil {
		return err
	}
	checksums, err := r.readChecksums(a.Replicas)
	if err != nil {
		return err
	}

	// ErrStarting counts as an outage, so Audit retries if the checksums are of different entries.
	a.DigestsAgree = true
	for i, checksum := range checksums {
		if a.DigestIndex == 0 {
			a.DigestIndex = checksum.Index
		}
		if checksum.Index != a.DigestIndex { // the leader has just begun a comparison of its own
			return fmt.Errorf("%w: the replicas have checksums of different entries", engine.ErrStarting)
		}
		a.Replicas[i].Digest = checksum.Digest.String()
		for _, other := range checksums {
			a.DigestsAgree = a.DigestsAgree && other.Digest == checksum.Digest
		}
	}
	return nil
}

func (r *Rush) readChecksums(replicas []ReplicaAudit) (map[int]engine.StateChecksum, error) {
	checksums := map[int]engine.StateChecksum{}
	for i, node := range r.cfg.Cluster.Status(r.Group) {
		if !replicas[i].Checked {
			continue
		}
		// A linearizable read waits until the node has applied every committed entry.
		if _, err := node.Engine.SeatVersion(engine.WithConsistency(node.Reachable, engine.Linearizable), r.EventID); err != nil {
			return nil, err
		}

		// The status in node is from before that read.
		checksum := r.cfg.Cluster.Status(r.Group)[i].Replica.Checksum
		if checksum == nil {
			return nil, fmt.Errorf("%w: %s has no checksum yet", engine.ErrStarting, node.ID)
		}
		checksums[i] = *checksum
	}
	return checksums, nil
}
