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

// This file computes an event's "tally": its sums for every grouping that a report can have. newTally is the entry point.
//
// A "walk" adds the bookings up in blocks, each under one lock of the group, so sales go on in between. Before each block, the
// group's feed tells which bookings have changed meanwhile, and their blocks are read again. The walk ends under a lock in which
// no block is outdated, so the sums are those of one moment: a seat that was cancelled and sold again during the walk counts once.
// The next report continues from there.

const (
	blockSize = 64 // booking records
	// Once at most lastBlocks blocks are outdated, all are read under one lock. Otherwise a busy sale could keep the walk from
	// ending.
	lastBlocks = 4
	// changesAtOnce is how many changes are read from the feed under one lock.
	changesAtOnce = 1024
	// maxBehind is how many changes of the whole group are searched for those of the event. Beyond it, all blocks are read again.
	maxBehind = 1 << 16
	// keptBlocks is how many blocks an event needs for their sums to be cached. Smaller events are read again as a whole.
	keptBlocks = 8
)

// stamp changes whenever the sums of an event may have, except for its shares of other events' ledgers.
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
	cells               []cell
	taxes               taxSums
	repeats             repeats
	lastMovedAt         int64 // when money last moved, unix ms

	movements [][]Movement // by block

	stamp   stamp // zero if the sums are not those of one moment
	sources sources

	// These let the next walk continue.
	basis   basis
	seq     uint64 // the blocks include the feed's changes up to here
	records uint32
	blocks  []block // nil for a small event
}

// block holds the sums of blockSize consecutive booking records.
type block struct {
	cells       []cell
	taxes       taxSums
	repeats     repeats
	lastMovedAt int64
	hasParts    bool // some of its bookings cover several events, and so depend on another event's ledger

	movements []Movement
}

// basis holds the inputs that all blocks share. If one of them changes, all blocks are read again.
type basis struct {
	epoch     [16]byte
	era       uint64
	settings  uint32
	cancelled bool
	channels  uint64
}

// walk makes an event's next tally.
type walk struct {
	tally
	ref      *catalog.Event
	outdated []bool // by block
	left     int    // how many blocks are outdated
	next     int    // no earlier block is outdated
	adder    adder
	changes  []inventory.FeedEntry
}

// newTally returns an event's current sums. old is its previous tally, or nil. partsChanged says whether the other events have changed
// that store the ledgers of its multi-event bookings.
func (s *service) newTally(ctx context.Context, ref *catalog.Event, old *tally, partsChanged bool) (*tally, error) {
	w := &walk{ref: ref}
	w.sources = make(sources)
	if old != nil {
		w.resume(old, partsChanged)
	}
	// If changes outpace the walk, it stops following them. Each booking then still counts once, as it was when it was read.
	following := true
	done := false
	for steps := 0; !done; steps++ {
		following = following && steps <= 3*len(w.blocks)+32

		// Under the lock, find out what has changed and copy the next block. Add it up without the lock.
		var read map[int][]booking
		err := txn.Local(ctx, w.ref, func(v txn.View) (err error) {
			caughtUp := !following || w.follow(v, steps == 0)
			read, err = w.readNext(v)
			done = caughtUp && w.left == 0
			if done && following {
				w.stamp = stampOf(v.Office, v.No)
			}
			return err
		})
		for i, list := range read {
			if err == nil {
				err = w.addUp(ctx, s, i, list)
			}
		}
		if err != nil {
			return nil, err
		}
		runtime.Gosched()
		if err := cmp.Or(ctx.Err(), replicas.Use(ctx, 0)); err != nil {
			return nil, err
		}
	}
	return w.finish(&s.cache), nil
}

func (w *walk) resume(old *tally, partsChanged bool) {
	if old.blocks == nil {
		return
	}
	w.basis = old.basis
	w.seq = old.seq
	w.records = old.records
	w.outdated = make([]bool, len(old.blocks))
	w.blocks = slices.Clone(old.blocks)
	if !partsChanged {
		maps.Copy(w.sources, old.sources)
		return
	}
	for i := range w.blocks {
		if w.blocks[i].hasParts {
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

// follow marks the blocks that have changed, and reports whether it has seen all changes.
func (w *walk) follow(v txn.View, first bool) (caughtUp bool) {
	s := v.Seats()
	ev := v.Inventory()
	now := basis{ev.Epoch(), s.FeedEra(), v.Version, v.Office.IsCancelled(v.No), w.basis.channels}
	if first {
		now.channels = channelsOf(ev)
	}
	// Start over if the feed cannot tell what has changed: it is empty, too far ahead, or that of a replica that is behind.
	end := s.FeedEnd()
	feedIsEmpty := end == 0 && first
	replicaIsBehind := end < w.seq || ev.Bookings() < w.records
	if now != w.basis || feedIsEmpty || replicaIsBehind || end-w.seq > maxBehind {
		w.basis = now
		w.seq = end
		w.records = 0
		w.blocks = nil
		w.outdated = nil
		w.left = 0
		w.next = 0
		clear(w.sources)
	}
	w.ref = v.Event

	// Add blocks for the new bookings.
	if ev.Bookings() > w.records {
		more := blockOf(ev.Bookings()) + 1 - len(w.blocks)
		w.blocks = append(w.blocks, make([]block, more)...)
		w.outdated = append(w.outdated, make([]bool, more)...)
		for i := blockOf(w.records + 1); i < len(w.blocks); i++ {
			w.outdate(i)
		}
		w.records = ev.Bookings()
	}

	// Mark the blocks of the bookings in the feed's new changes. The payment for a move changes the booking that it is for.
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

// channelsOf returns a hash of which seats are in which channel. That can change without any booking or setting.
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

// readNext reads the bookings of the first outdated block, or of all if they are few.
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

// readBlock reads the bookings of a block, up to the record last.
func readBlock(v txn.View, block int, last uint32) ([]booking, error) {
	from := uint32(block)*blockSize + 1
	last = min(last, from+blockSize-1, v.Inventory().Bookings())
	list := make([]booking, 0, max(last+1, from)-from)
	for n := from; n <= last; n++ {
		if v.Seats().PaidFor(v.No, n) != 0 {
			continue // it is in the ledger of the booking that it is for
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
	hasParts := slices.ContainsFunc(list, func(b booking) bool { return b.Link != nil })
	list, err = s.complete(ctx, w.ref, list, w.sources)
	if err != nil {
		return err
	}
	a := &w.adder
	*a = adder{cells: a.cells, taxKeys: a.taxKeys, tickets: a.tickets, zone: localtime.Zone(w.ref.Settings.Timezone), currency: w.ref.Prices.Currency}
	for i := range list {
		a.addBooking(&list[i])
	}
	w.blocks[i] = block{a.take(), a.taxes, a.repeats, a.lastMovedAt, hasParts, movementsOf(list)}
	return nil
}

func (w *walk) finish(c *cache) *tally {
	t := w.tally
	t.title = w.ref.Settings.Title()
	t.id = w.ref.ID
	t.currency = w.ref.Prices.Currency
	t.layout = c.layoutOf(w.ref)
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
		t.movements = append(t.movements, b.movements)
	}
	t.cells = w.adder.take()
	if len(t.blocks) < keptBlocks {
		t.blocks = nil
	}
	return &t
}

// size returns about how much memory the tally takes, in cells.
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
