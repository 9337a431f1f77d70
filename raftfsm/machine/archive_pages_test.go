package machine

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"math"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/frame/frametest"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

const month = 30 * 24 * time.Hour

// shop is a group with two events that have two areas, and whose sales have no end. All its replicas get the same commands.
type shop struct {
	*testing.T
	replicas []*FSM
	now      int64
	// detailed says that a sale has a checkout, a buyer's details, a ticket type and a seller. Otherwise it is confirmed with a reference.
	detailed bool
}

func newShop(t *testing.T, replicas ...Archiving) *shop {
	s := &shop{T: t, now: 1_900_000_000_000}
	for _, a := range replicas {
		s.replicas = append(s.replicas, emptyReplica(t, a))
	}
	plan := seating.PlanSpec{Categories: 1, Sections: 1, Areas: []seating.PlanArea{{Capacity: 1_000_000}, {Capacity: 1_000_000}}}
	var sums [2][32]byte
	for i, doc := range [][]byte{[]byte("chart"), plan.Encode()} {
		sums[i] = sha256.Sum256(doc)
		s.do(&shard.ChartChunk{Sum: sums[i], Blob: sums[i], Size: uint32(len(doc)), Data: doc})
	}
	s.do(&shard.Upgrade{Version: opcode.Newest})
	for _, id := range []string{"shop", "outlet"} {
		s.do(&shard.CreateEvent{ID: id, Chart: sums[0], Plan: sums[1]})
	}
	return s
}

func emptyReplica(t *testing.T, a Archiving) *FSM {
	m := NewSeats()
	m.SetArchiving(a)
	return NewFSM(FSMConfig{Group: 1, Machine: m, OnHalt: func(err error) { t.Error(err) }})
}

func (s *shop) seats(replica int) *Seats { return s.replicas[replica].machine.(*Seats) }

func (s *shop) ok(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *shop) do(c command.Command) uint32 { return s.apply(command.Envelope{Cmd: c}) }

// apply applies a command that must succeed, and returns the number in its result.
func (s *shop) apply(c command.Envelope) uint32 {
	s.Helper()
	var out command.Result
	for i := range s.replicas {
		m := s.seats(i)
		if !m.Apply(m.Advance(s.now), &c, &out) || out.Err != nil {
			s.Fatalf("%T on replica %d: %v", c.Cmd, i, out.Err)
		}
		m.takeDirty(nil)
	}
	return out.Number
}

// sell makes bookings of three places in an event.
func (s *shop) sell(event uint32, bookings int) {
	for range bookings {
		n := s.seats(0).State.Event(event).Bookings() + 1
		basket := []uint32{inventory.AreaCode(0, 1), inventory.AreaCode(1, 2)}
		claim := command.Envelope{Cmd: &shard.Hold{Event: event, Seats: basket, TTL: 60_000, Holder: fmt.Appendf(nil, "customer-%07d", n)}}
		order := boxoffice.Order{Reference: fmt.Sprintf("order-%07d", n)}
		euro := [3]byte{'E', 'U', 'R'}
		s.now++
		if !s.detailed {
			sale := shard.Confirmation{Event: event, Hold: s.apply(claim), Reference: []byte(order.Reference), Amount: 120_00, Currency: euro}
			s.do(&boxoffice.Confirm{Confirmation: sale, Order: order})
			continue
		}

		types := []boxoffice.TicketType{{Name: "member", Count: 3}}
		claim.Terms = &boxoffice.Terms{Events: []boxoffice.EventTerms{{Event: event, Types: types}}}
		order.Email = fmt.Sprintf("buyer%d@example.org", n)
		order.BuyerName = []string{"Ada Byron", "Ada King", "Ben King"}[n%3]
		pay := shard.Pay{Event: event, Hold: s.apply(claim), Amount: 120_00, Currency: euro, Method: []byte("cash"), Seller: fmt.Sprint("till ", n%2)}
		s.do(&boxoffice.PayPrepaid{Pay: pay, Order: order, Payment: fmt.Appendf(nil, "payment-%012d", n)})
	}
}

// age lets more than a month pass, with the work that a leader then does.
func (s *shop) age() {
	s.now += (month + time.Hour).Milliseconds()
	for m := s.seats(0); min(m.State.NextDue(), m.Office.NextDue()) <= s.now; {
		s.do(&shard.Expire{Limit: 1 << 20})
		s.do(&boxoffice.Step{Limit: 1 << 20})
	}
	s.do(&shard.Expire{Limit: 1})
}

func (s *shop) evict() {
	for _, f := range s.replicas {
		_, err := f.ArchiveEnded(s.now)
		s.ok(err)
	}
}

func (s *shop) snapshot(replica int) []byte {
	var b bytes.Buffer
	_, err := s.seats(replica).Freeze().WriteTo(&b)
	s.ok(err)
	return b.Bytes()
}

func (s *shop) restart(replica int) {
	next := emptyReplica(s.T, s.seats(replica).archiving)
	s.ok(next.machine.Restore(bytes.NewReader(s.snapshot(replica))))
	s.replicas[replica] = next
}

// find returns the bookings of the first event whose orders match. It searches in short steps.
func (s *shop) find(replica int, q boxoffice.OrderQuery) (found []uint32) {
	m := s.seats(replica)
	if m.Office.SearchOrders(&q).Events().From(0) != 0 {
		return nil
	}
	for scan := (shard.BookingScan{Most: 5}); scan.After < m.State.Event(0).Bookings(); {
		scan.Look = 2
		found = m.Office.FindOrders(&q, &scan, found)
	}
	return found
}

// contents returns all that a replica says about its bookings.
func (s *shop) contents(replica int) (lines []string) {
	m := s.seats(replica)
	for n := uint32(1); n <= m.State.Event(0).Bookings(); n++ {
		b, _ := m.State.Event(0).BookingInfo(n)
		order := m.Office.Order(0, n)
		journal := slices.Collect(m.Office.Journal(0, n))
		found := s.find(replica, boxoffice.OrderQuery{Reference: order.Reference})
		sold, _ := m.Office.FindSale(0, b.Hold, math.MaxInt)
		lines = append(lines, fmt.Sprint(b, sold, order, m.Office.Seller(0, n), m.Office.PriceTerms(0, b.Hold).Types, len(journal), found))
	}
	for _, q := range []boxoffice.OrderQuery{{Name: "king"}, {Name: "ada king"}, {Email: "buyer70@example.org"}, {Name: "ben", Reference: "order-0000005"}} {
		lines = append(lines, fmt.Sprint(q, s.find(replica, q)))
	}
	byHolder := shard.BookingScan{Holder: "customer-0000009", Look: math.MaxInt32, Most: 10}
	lines = append(lines, fmt.Sprint(m.State.ScanBookings(&byHolder, nil)))
	for _, events := range []shard.EventSet{nil, {false, true}} {
		for page := m.State.FeedOf(events, 0, 50, nil); len(page) > 0; page = m.State.FeedOf(events, page[len(page)-1].Seq, 50, nil) {
			lines = append(lines, fmt.Sprint(page))
		}
	}
	return lines
}

// compare checks that nobody can tell the second replica from the first, also after its restart.
func (s *shop) compare(when string) {
	s.Helper()
	want := s.contents(0)
	for range 2 {
		s.ok(s.seats(1).Check())
		got := s.contents(1)
		for i := range min(len(got), len(want)) {
			if got[i] != want[i] {
				s.Fatalf("%s: got %s, want %s", when, got[i], want[i])
			}
		}
		if len(got) != len(want) || s.seats(0).Digest() != s.seats(1).Digest() {
			s.Fatalf("%s: the replicas differ", when)
		}
		was := s.replicas[1]
		s.restart(1)
		defer func() { s.replicas[1] = was }()
	}
}

func (s *shop) wantEvicted(booking uint32, want bool) {
	s.Helper()
	if got := s.seats(1).State.Event(0).IsEvicted(booking); got != want {
		s.Fatalf("booking %d is evicted: %v", booking, got)
	}
}

// oldShop returns a shop with 700 old bookings in its first event. Only its second replica has evicted them.
func oldShop(t *testing.T) *shop {
	s := newShop(t, Archiving{After: -1}, Archiving{Dir: t.TempDir(), After: month})
	s.detailed = true
	s.do(&boxoffice.ImportBookings{Items: []boxoffice.ImportedBooking{importedBooking}})
	for range 3 {
		s.sell(0, 233)
		s.sell(1, 20)
		s.age()
		s.evict()
	}
	s.wantEvicted(700, true)
	return s
}

var importedBooking = boxoffice.ImportedBooking{
	Import: shard.Import{Seats: []uint32{inventory.AreaCode(0, 1)}, Holder: []byte("ann")},
	Order:  boxoffice.Order{Reference: "old-1"},
}

func TestNobodySeesThatOldBookingsAreEvicted(t *testing.T) {
	s := oldShop(t)
	s.compare("evicted")
	if !bytes.Equal(s.snapshot(0), s.snapshot(1)) {
		t.Error("the snapshots differ")
	}

	s.do(&boxoffice.ImportBookings{Items: []boxoffice.ImportedBooking{importedBooking}})
	s.do(&shard.CancelSeats{Booking: 3, Seats: []uint32{inventory.AreaCode(1, 1)}, Keep: 100})
	s.do(&shard.CancelSeats{Booking: 130, Keep: 120_00})
	s.do(&shard.Cancel{Booking: 200}) // its refund stays open
	s.do(&group.Erase{Items: []group.EraseItem{{Kind: group.EraseReference, Number: 70, Holder: group.Pseudonym{1}}}})
	s.sell(0, 10)
	s.evict()
	s.wantEvicted(3, false)
	s.wantEvicted(300, true)
	s.compare("changed")

	s.age()
	s.evict()
	s.wantEvicted(3, true)
	s.wantEvicted(200, false)
	s.compare("evicted again")
}

func TestEventWithEvictedPagesEnds(t *testing.T) {
	s := oldShop(t)
	s.do(&boxoffice.ChangeEvent{OffsaleAt: s.now + 1})
	s.age()
	s.evict()
	if !s.seats(1).State.Archived(0) {
		t.Fatal("the event is in memory")
	}
	s.compare("ended")
	s.do(&boxoffice.ChangeEvent{})
	s.compare("on sale again")
	s.evict()
	s.wantEvicted(1, true)
	s.compare("evicted again")
}

func TestPageThatChangesWhileItIsStoredStays(t *testing.T) {
	s := newShop(t, Archiving{After: -1}, Archiving{})
	s.sell(0, 200)
	s.age()
	m := s.seats(1)
	for round := 0; ; round++ {
		pages := m.Office.EvictablePages(s.now-1, 100)
		if len(pages) == 0 {
			break
		}
		for i := range pages {
			s.ok(pages[i].Store(m.State.ArchiveTo()))
		}

		// The pages of bookings come first, then the feed's, and then those of the orders.
		change := boxoffice.OrderChange{SetEmail: true, Order: boxoffice.Order{Email: "new@example.org"}}
		s.do(&boxoffice.ChangeOrder{Booking: uint32(1 + 64*min(round, 2)), Change: change})
		m.State.EvictPages(pages)
	}
	s.wantEvicted(1, false)
	s.wantEvicted(200, true)
	s.compare("changed meanwhile")
}

func TestErasedBookingLeavesTheArchive(t *testing.T) {
	s := oldShop(t)
	archived := func() (all []byte) {
		a := s.seats(1).archiveTo().(*diskArchive)
		file := make([]byte, a.size)
		_, err := a.file.ReadAt(file, 0)
		s.ok(err)
		const magic = "\x28\xb5\x2f\xfd"
		for block := range bytes.SplitSeq(file, []byte(magic)) {
			z, err := zstd.NewReader(bytes.NewReader(append([]byte(magic), block...)), zstd.WithDecoderConcurrency(1))
			s.ok(err)
			data, _ := io.ReadAll(z) // wiped bytes may follow the block
			all = append(all, data...)
		}
		return all
	}
	before := archived()
	s.do(&group.Erase{Items: []group.EraseItem{{Kind: group.EraseReference, Number: 70, Holder: group.Pseudonym{1}}}})
	s.ok(s.replicas[1].WipeArchive())
	s.age()
	s.evict()
	after := archived()
	for _, text := range []string{"customer-0000070", "buyer70@", "order-0000070"} {
		if !bytes.Contains(before, []byte(text)) || bytes.Contains(after, []byte(text)) {
			t.Errorf("%s was not in the archive, or still is", text)
		}
	}

	// Whatever the state still refers to must be intact in the file, and not only in the copy that Wipe leaves in memory.
	s.ok(s.replicas[1].WipeArchive())
	kept := archived()
	if len(kept) != len(after) || !bytes.Contains(kept, []byte("buyer300@")) || !bytes.Contains(kept, []byte("customer-0000300")) {
		t.Error("blocks that are in use were wiped")
	}
	s.compare("wiped")
}

func TestSalesReadNoEvictedPage(t *testing.T) {
	s := newShop(t, Archiving{})
	archive := new(frametest.Archive)
	s.seats(0).State.SetArchive(archive)
	s.detailed = true
	s.sell(0, 640)
	s.age()
	s.evict()
	archive.Loads = 0
	s.sell(0, 640)
	if !s.seats(0).State.Event(0).IsEvicted(640) || archive.Loads > 0 {
		t.Errorf("the sales have loaded %d pages", archive.Loads)
	}
}

func TestOldBookingsLeaveMemory(t *testing.T) {
	const perMonth, months = 2048, 3
	heap := func() int64 {
		runtime.GC()
		runtime.GC() // empties the pools
		var stats runtime.MemStats
		runtime.ReadMemStats(&stats)
		return int64(stats.HeapAlloc)
	}

	// cost returns by how many bytes a booking lets the heap grow, once the tables that hold a month's sales have their size.
	cost := func(after time.Duration, detailed bool, then func(*shop)) int64 {
		s := newShop(t, Archiving{Dir: t.TempDir(), After: after})
		s.detailed = detailed
		sellFor := func(months int) int64 {
			for range months {
				s.sell(0, perMonth)
				s.age()
				s.evict()
			}
			then(s)
			s.evict()
			return heap()
		}
		first := sellFor(1)
		last := sellFor(months)
		runtime.KeepAlive(s)
		return (last - first) / (months * perMonth)
	}
	readAll := func(s *shop) {
		s.snapshot(0)
		s.ok(s.seats(0).Check())
		if found := s.find(0, boxoffice.OrderQuery{Reference: "order-0000007"}); !slices.Equal(found, []uint32{7}) {
			t.Errorf("the order is found in %v", found)
		}
	}
	for _, detailed := range []bool{false, true} {
		kept := cost(-1, detailed, func(*shop) {})
		evicted := cost(month, detailed, readAll)
		restarted := cost(month, detailed, func(s *shop) { s.restart(0) })
		t.Logf("with details: %v; a booking takes %d bytes, %d if it is evicted, and %d after a restart", detailed, kept, evicted, restarted)
		if max(evicted, restarted) > kept/20 {
			t.Error("an old booking takes more than a twentieth")
		}
	}
}
