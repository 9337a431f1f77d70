//go:build slow

package cluster

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

func imported(event, seat, email string) engine.ImportItem {
	return engine.ImportItem{EventID: event, SeatIDs: []string{seat}, OrderReference: seat, Email: email}
}

// With the default deadline, in both log stores, with older snapshots, and for an event in the archive.
func TestErasureOfArchivedEvent(t *testing.T) {
	for _, store := range []engine.LogStore{engine.LogStoreWAL, engine.LogStoreBolt} {
		t.Run(string(store), func(t *testing.T) {
			ctx := t.Context()
			clock := enginetest.NewClock(time.Now())
			cfg := engine.Config{Dir: t.TempDir(), Groups: 1, LogStore: store, ArchiveAfter: time.Hour}
			e := enginetest.OpenOnDisk(t, enginetest.WithConfig(cfg), enginetest.WithClock(clock))
			advance := func(d time.Duration) {
				clock.Advance(d)
				enginetest.Drain(t, e)
			}
			event := enginetest.Hall(t, e, func(s *engine.EventSpec) { s.OffsaleAt = new(clock.Now().Add(time.Hour)) })
			items := []engine.ImportItem{imported(event, "A-1", "yolanda@example.org"), imported(event, "A-2", "keepme@example.org"), imported(event, "A-3", "wilhelmina@example.org")}
			items[2].HolderID = "customer-7"
			items = append(items, imported(event, "A-4", "host@example.org"))
			items[3].Names = map[string]string{"A-4": "yolanda"}
			items[3].Metadata = map[string]any{"Attendee Email": "yolanda@example.org"}
			sold := must(e.ImportBookings(ctx, engine.ImportRequest{Items: items}))
			for i := range 2 {
				advance(48 * time.Hour)
				enginetest.Hall(t, e, func(s *engine.EventSpec) { s.ShowTime = fmt.Sprintf("1%d:00", i) }) // an entry moves the log's time on
				advance(time.Minute)
				if err := enginetest.Snapshot(e); err != nil {
					t.Fatal(err)
				}
			}
			for _, piece := range []string{"archive", "state.bin", map[engine.LogStore]string{engine.LogStoreWAL: ".wal", engine.LogStoreBolt: "log.db"}[store]} {
				wantOnDisk(t, cfg.Dir, piece, "yolanda")
			}

			erasure := must(e.Admin().Erase(ctx, engine.EraseRequest{Email: "yolanda@example.org"}))
			advance(13 * time.Hour)
			if got := must(e.Admin().Erasure(ctx, erasure.ErasureID)); got.Status != engine.ErasureDone || got.Erased.Bookings != 2 {
				t.Errorf("%+v", got)
			}
			wantErased(t, cfg.Dir, "yolanda")
			wantOnDisk(t, cfg.Dir, "archive", "wilhelmina")

			must(e.ChangeBooking(ctx, engine.BookingChange{BookingID: sold[2].BookingID, Email: new("")}))
			advance(time.Second)
			advance(13 * time.Hour)
			wantErased(t, cfg.Dir, "wilhelmina")

			if err := e.Close(); err != nil {
				t.Fatal(err)
			}
			e = enginetest.OpenOnDisk(t, enginetest.WithConfig(cfg), enginetest.WithClock(clock))
			if b := must(e.BookingByID(ctx, sold[1].BookingID)); b.Email != "keepme@example.org" {
				t.Errorf("%+v", b)
			}
		})
	}
}

// An event of 50,000 bookings is erased while another event of its group sells.
func TestErasureDoesNotStallSales(t *testing.T) {
	const bookings = 50_000
	ctx := t.Context()
	e := enginetest.OpenOnDisk(t, enginetest.WithConfig(engine.Config{Groups: 1, EraseWithin: time.Second}))
	onSale := enginetest.Hall(t, e)
	chart := enginetest.Chart(enginetest.Layout{Seats: bookings, PerRow: 100})
	if _, _, err := e.PutChart(ctx, "arena", chart); err != nil {
		t.Fatal(err)
	}
	event := must(e.CreateEvent(ctx, engine.EventSpec{VenueID: "arena", EventDate: "2099-01-01", ChartID: "arena"})).EventID
	var items []engine.ImportItem
	for _, row := range chart.Sections[0].Rows {
		for _, seat := range row.Seats {
			items = append(items, imported(event, seat.SeatID, fmt.Sprintf("guest-%d@example.org", len(items))))
		}
	}
	for some := range slices.Chunk(items, engine.MaxImport) {
		must(e.ImportBookings(ctx, engine.ImportRequest{Items: some}))
	}
	for _, r := range []engine.EraseRequest{{Email: "guest-7@example.org"}, {EventID: event}} {
		began := time.Now()
		done := make(chan engine.Erasure)
		go func() {
			defer close(done) // also if the wait fails, which ends only this goroutine
			erasure := must(e.Admin().Erase(ctx, r))
			t.Logf("by %s: %s after %v", erasure.By, erasure.Status, time.Since(began))
			enginetest.Eventually(t, "the purge", func() bool {
				erasure = must(e.Admin().Erasure(ctx, erasure.ErasureID))
				return erasure.Status == engine.ErasureDone
			})
			done <- erasure
		}()
		var longest time.Duration
		for holds, selling := 0, true; selling; holds++ {
			at := time.Now()
			hold := must(e.Hold(ctx, engine.HoldRequest{EventID: onSale, SeatIDs: []string{"A-1"}, HolderID: "buyer"}))
			if err := e.Release(ctx, engine.ReleaseRequest{HoldID: hold.HoldID}); err != nil {
				t.Fatal(err)
			}
			longest = max(longest, time.Since(at))
			select {
			case erasure := <-done:
				t.Logf("%+v in %v; the slowest of %d holds with their releases took %v", erasure.Erased, time.Since(began), holds, longest)
				if want := map[bool]int{true: 1, false: bookings - 1}[r.Email != ""]; erasure.Erased.Bookings != want || longest > 2*time.Second {
					t.Errorf("want %d bookings, and no stall", want)
				}
				selling = false
			default:
			}
		}
	}
}
