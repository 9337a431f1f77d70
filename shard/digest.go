package shard

import (
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// Digest returns a hash that is equal on replicas with equal states. Read-only; it takes a few operations for each
// event.
func (s *State) Digest() uint64 {
	h := digest(s.now, s.Charts.list, s.events, s.archive.events, &s.bundles.bundleTable, &s.checkouts.checkoutTable, &s.endings, &s.feed)
	h = s.disputes.Mix(mixVersion(h, s.version, s.removals))
	return mixFailedRefunds(h, &s.failedRefunds.records)
}

// digest hashes what a State shares with a Frozen, except for the cluster version, the disputes and the failed refunds.
// Events and tables keep their own hashes up to date. An archived event is nil in events.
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

	// A table counts only once it has had a record. K2 and K3 keep the tables apart.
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
