package report

import (
	"cmp"
	"context"
	"hash/maphash"
	"maps"
	"runtime"
	"slices"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// A walk computes an event's tally. It adds the bookings up in blocks, each under one lock of the group, so sales go on in
// between. Before each block, the group's feed tells which bookings have changed meanwhile, and their blocks are read again. The
// walk ends under a lock in which no block is outdated, so the sums are those of one moment: a seat that was cancelled and sold
// again during the walk counts once. The next report continues from there.

const (
	blockSize = 64 // booking records
	// Once at most lastBlocks blocks are outdated, all are read under one lock. Otherwise a busy sale could keep the walk from
	// ending.
	lastBlocks = 4
	// changesAtOnce is how many changes are read from the feed under one lock.
	changesAtOnce = 1024
	// The feed mixes the changes of all events in the group. If more than maxBehind are unread, the walk reads all blocks again
	// instead.
	maxBehind = 1 << 16
	// keptBlocks is how many blocks an event needs for their sums to be cached. Smaller events are read again as a whole.
	keptBlocks = 8
)

// stamp is a fingerprint of an event. It changes whenever the event's sums may have, unless the change is in a ledger that another
// event stores.
type stamp struct {
	digest    uint64
	settings  uint32
	cancelled bool
}

func stampOf(o *boxoffice.Office, event uint32) stamp {
	return stamp{o.Seats().DigestOf(event), o.SettingsVersion(event), o.IsCancelled(event)}
}

// tally holds the sums of one event. It never changes.
type tally struct {
	key                 catalog.Key
	id, title, currency string
	layout              *layout
	types               map[string]eventspec.TicketTypeInfo

	cells       []cell
	taxes       taxSums
	repeats     repeats
	lastMovedAt int64 // when money last moved, unix ms
	sellers     sellerSet

	movements [][]Movement // the sales of each second, by block

	stamp   stamp // zero if the sums are not those of one moment
	sources sources

	basis   basis
	seq     uint64  // the blocks include the feed's changes up to here
	records uint32  // how many booking records the blocks cover
	blocks  []block // nil for a small event
}

type block struct {
	cells       []cell
	taxes       taxSums
	repeats     repeats
	lastMovedAt int64
	sellers     sellerSet
	hasLinks    bool // some of its bookings depend on another event's ledger

	movements []Movement
}

// basis holds the inputs that all blocks share. If one of them changes, all blocks are read again.
type basis struct {
	epoch     [16]byte // of the event; a restore changes it
	era       uint64   // of the feed; changes that were read in another era may be missing from it
	settings  uint32
	cancelled bool
	channels  uint64
}

type walk struct {
	resized map[string]int
	tally
	ref      *catalog.Event
	outdated []bool // by block
	left     int
	next     int // no earlier block is outdated
	adder    adder
	changes  []inventory.FeedEntry
}

// newTally returns an event's current sums. old is its previous tally, or nil. ledgersChanged says that one of old.sources has changed.
func (s *service) newTally(ctx context.Context, ref *catalog.Event, old *tally, ledgersChanged bool) (*tally, error) {
	w := &walk{ref: ref}
	w.sources = make(sources)
	if old != nil {
		w.resume(old, ledgersChanged)
	}
	// If changes outpace the walk, it stops following them. Each booking then still counts once, as it was when it was read.
	following := true
	done := false
	for steps := 0; !done; steps++ {
		maxSteps := 3*len(w.blocks) + 32 // enough to read each block three times, with a margin for small events
		following = following && steps <= maxSteps

		// Under the lock, only find the changes and copy the next block.
		var read map[int][]booking
		err := txn.Local(ctx, w.ref, func(v txn.View) (err error) {
			caughtUp := true
			if following {
				caughtUp = w.follow(v, steps == 0)
			}
			read, err = w.readNext(v)
			done = caughtUp && w.left == 0
			if done {
				w.resized = resizedAreas(v)
			}
			if done && following {
				w.stamp = stampOf(v.Office, v.No)
			}
			return err
		})
		if err != nil {
			return nil, err
		}
		for i, list := range read {
			if err := w.addUp(ctx, s, i, list); err != nil {
				return nil, err
			}
		}

		runtime.Gosched()
		if err := cmp.Or(ctx.Err(), replicas.Use(ctx, 0)); err != nil {
			return nil, err
		}
	}
	return w.finish(&s.cache), nil
}

func (w *walk) resume(old *tally, ledgersChanged bool) {
	if old.blocks == nil {
		return
	}
	w.basis = old.basis
	w.seq = old.seq
	w.records = old.records
	w.outdated = make([]bool, len(old.blocks))
	w.blocks = slices.Clone(old.blocks)
	if !ledgersChanged {
		maps.Copy(w.sources, old.sources)
		return
	}
	for i := range w.blocks {
		if w.blocks[i].hasLinks {
			w.outdate(i)
		}
	}
}

func (w *walk) outdate(block int) {
	if !w.outdated[block] {
		w.outdated[block] = true
		w.left++
		w.next = min(w.next, block)
	}
}

func blockOf(record uint32) int { return int((record - 1) / blockSize) }

// follow marks the blocks that have changed, and reports whether it has seen all changes. Only the first step of a walk hashes
// the channels.
func (w *walk) follow(v txn.View, first bool) (caughtUp bool) {
	s := v.Seats()
	ev := v.Inventory()
	now := basis{epoch: ev.Epoch(), era: s.FeedEra(), settings: v.Version, cancelled: v.Office.IsCancelled(v.No), channels: w.basis.channels}
	if first {
		now.channels = channelsOf(ev)
	}

	if now != w.basis || !w.canUseFeed(v, first) {
		w.startOver(now, s.FeedEnd())
	}
	w.ref = v.Event
	w.addBlocks(ev.Bookings())
	return w.readFeed(v)
}

func (w *walk) canUseFeed(v txn.View, first bool) bool {
	end := v.Seats().FeedEnd()
	switch {
	case end == 0 && first: // an empty feed records no changes at all
		return false
	case end < w.seq, v.Inventory().Bookings() < w.records: // this replica lacks changes that the blocks already include
		return false
	}
	return end-w.seq <= maxBehind
}

func (w *walk) startOver(now basis, seq uint64) {
	w.basis = now
	w.seq = seq
	w.records = 0
	w.blocks = nil
	w.outdated = nil
	w.left = 0
	w.next = 0
	clear(w.sources)
}

func (w *walk) addBlocks(records uint32) {
	if records <= w.records {
		return
	}
	more := blockOf(records) + 1 - len(w.blocks)
	w.blocks = append(w.blocks, make([]block, more)...)
	w.outdated = append(w.outdated, make([]bool, more)...)
	for i := blockOf(w.records + 1); i < len(w.blocks); i++ {
		w.outdate(i)
	}
	w.records = records
}

// readFeed marks the blocks of the bookings in the feed's next changes. A record that only pays a surcharge also changes the
// booking that it pays for.
func (w *walk) readFeed(v txn.View) (caughtUp bool) {
	s := v.Seats()
	if w.seq == s.FeedEnd() {
		return true
	}
	onlyEvent := make(shard.EventSet, v.No+1)
	onlyEvent[v.No] = true
	w.changes = s.FeedOf(onlyEvent, w.seq, changesAtOnce, w.changes[:0])
	for _, c := range w.changes {
		w.seq = c.Seq
		if c.Booking == 0 {
			continue
		}
		w.outdate(blockOf(c.Booking))
		if paidFor := s.PaidFor(v.No, c.Booking); paidFor != 0 {
			w.outdate(blockOf(paidFor))
		}
	}
	caughtUp = len(w.changes) < changesAtOnce
	if caughtUp {
		w.seq = s.FeedEnd()
	}
	return caughtUp
}

var channelSeed = maphash.MakeSeed()

// channelsOf returns a hash of which seats are in which channel, which can change without any booking or setting.
func channelsOf(ev *inventory.Event) (hash uint64) {
	if ev.Channels() == 0 {
		return 0
	}
	type run struct {
		from uint32
		name string
	}
	var last run
	for seat := range ev.Seats() {
		if name := ev.Channel(seat); name != last.name {
			last = run{seat, name}
			hash += maphash.Comparable(channelSeed, last)
		}
	}
	return hash
}

// readNext reads the first outdated block, or all outdated blocks if they are few.
func (w *walk) readNext(v txn.View) (map[int][]booking, error) {
	n := 1
	read := make(map[int][]booking)
	if w.left <= lastBlocks {
		n = w.left
	}
	for range n {
		w.next += slices.Index(w.outdated[w.next:], true)
		list, err := readBlock(v, w.next, w.records)
		if err != nil {
			return nil, err
		}
		read[w.next] = list
		w.outdated[w.next] = false
		w.left--
	}
	return read, nil
}

func readBlock(v txn.View, block int, last uint32) ([]booking, error) {
	from := uint32(block)*blockSize + 1
	last = min(last, from+blockSize-1, v.Inventory().Bookings())
	list := make([]booking, 0, max(last+1, from)-from)
	for n := from; n <= last; n++ {
		if v.Seats().PaidFor(v.No, n) != 0 {
			continue // a surcharge, which the ledger of its booking includes
		}
		b, err := readBooking(v, n)
		if err != nil {
			return nil, err
		}
		list = append(list, b)
	}
	return list, nil
}

// addUp replaces the sums of block i. It needs no lock, except for short ones to read the ledgers of other events.
func (w *walk) addUp(ctx context.Context, s *service, i int, list []booking) (err error) {
	hasLinks := slices.ContainsFunc(list, func(b booking) bool { return b.Link != nil })
	list, err = s.complete(ctx, w.ref, list, w.sources)
	if err != nil {
		return err
	}

	a := &w.adder
	*a = adder{cells: a.cells, taxKeys: a.taxKeys, tickets: a.tickets, zone: localtime.Zone(w.ref.Settings.Timezone), currency: w.ref.Prices.Currency}
	for i := range list {
		a.addBooking(&list[i])
	}
	w.blocks[i] = block{
		cells: a.take(), taxes: a.taxes, repeats: a.repeats, lastMovedAt: a.lastMovedAt, sellers: a.sellers, hasLinks: hasLinks, movements: movementsOf(list),
	}
	return nil
}

func (w *walk) finish(c *cache) *tally {
	t := w.tally
	t.title = w.ref.Settings.Title()
	t.id = w.ref.ID
	t.currency = w.ref.Prices.Currency
	t.layout = c.layoutOf(w.ref, w.resized)
	t.key = catalog.Key{Group: w.ref.Group, No: w.ref.No}
	t.types = w.ref.Settings.TicketTypeInfo
	for _, b := range t.blocks {
		for i := range b.cells {
			w.adder.add(b.cells[i].heading, &b.cells[i].sums)
		}
		for h, sum := range b.taxes {
			t.taxes.add(h, sum, 1)
		}
		for r, bookings := range b.repeats {
			t.repeats.add(r, bookings)
		}
		t.lastMovedAt = max(t.lastMovedAt, b.lastMovedAt)
		t.sellers |= b.sellers
		t.movements = append(t.movements, b.movements)
	}
	t.cells = w.adder.take()
	if len(t.blocks) < keptBlocks {
		t.blocks = nil
	}
	return &t
}

// size estimates the tally's memory, in cells.
func (t *tally) size() int {
	n := 4 + len(t.cells) + t.taxes.size() + len(t.repeats)
	for _, b := range t.blocks {
		n += len(b.cells) + b.taxes.size() + len(b.repeats)
	}
	for _, list := range t.movements {
		n += cap(list) / movementsPerCell
	}
	return n
}
