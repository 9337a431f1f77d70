package shard

import (
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// This file computes the digest of a state: a hash by which replicas compare their states, and by which a restored snapshot is
// verified. Events and tables keep their own hashes up to date as they change, so the digest only has to combine them.

// Digest returns a hash that is equal on replicas with equal states. Read-only; it takes a few operations for each
// event.
func (s *State) Digest() uint64 {
	h := digest(s.now, s.Charts.list, s.events, s.archive.events, &s.bundles.bundleTable, &s.checkouts.checkoutTable, &s.endings, &s.feed)
	return s.disputes.Mix(mixVersion(h, s.version, s.removals))
}

// digest hashes what a State has in common with a Frozen, its copy for a snapshot, except for the cluster version and the disputes.
// That is the charts, the events, three tables of records, and the feed of booking changes. The tables hold the bundles
// (reservations over several events), the checkouts (payments), and the endings (payments that operators have ended by hand).
//
// An event that was evicted to disk is nil in events, and its hash is in archived.
func digest(now int64, charts []*Chart, events []*inventory.Event, archived []*archivedEvent, bundles *bundleTable, checkouts *checkoutTable, endings *endingTable, f *feed) uint64 {
	h := frame.Mix(uint64(now), uint64(len(events)))
	for _, chart := range charts {
		h = frame.MixBytes(h, chart.Sum[:])
		h = frame.MixBytes(h, chart.Blob[:])
		h = frame.Mix(h, uint64(chart.Seats)<<32|uint64(len(chart.Data)))
	}
	for no, e := range events {
		if e == nil {
			h = frame.Mix(h, archived[no].digest)
			continue
		}
		h = frame.Mix(h, e.Digest())
	}

	// A table counts only once it has had a record; Last is its highest record number. The constants K2 and K3 keep the tables
	// apart.
	if bundles.Last > 0 {
		h = frame.Mix(frame.Mix(h, uint64(bundles.Last)), bundles.Sum)
	}
	if checkouts.Last > 0 {
		h = frame.Mix(frame.Mix(h, uint64(checkouts.Last)^frame.K3), checkouts.Sum)
	}
	if endings.Last > 0 {
		h = frame.Mix(frame.Mix(h, uint64(endings.Last)^frame.K2), endings.Sum)
	}
	return f.sum(h)
}
