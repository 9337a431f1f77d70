package queue

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"reflect"
	"testing"

	"pgregory.net/rapid"

	"github.com/usherhq/usher/engine/progress"
	"github.com/usherhq/usher/waitroom"
)

var update = flag.Bool("update", false, "rewrite the test vectors of package progress")

// compare checks what each holder computes from the document against the room.
func (s *sale) compare(t rapid.TB) {
	d := s.document()
	info := s.Info(s.now)
	allListed := len(s.ids) == saleNights
	s.compareDraw(t, d)
	for n := uint32(1); n <= s.joined; n++ {
		exact, _ := s.Ticket(n, s.now)
		if exact.State > waitroom.Admitted {
			continue
		}
		k := s.known(exact)
		admitted := exact.State == waitroom.Admitted
		if d.Passed(k) != admitted && (admitted || allListed) {
			t.Fatalf("Passed is %v for %+v", !admitted, exact)
		}
		if admitted {
			continue
		}
		got := d.Position(k)
		want := int(exact.Position)
		if off := max(got-want, want-got); 100*off > want || off > 0 && min(got, want) <= 1000 {
			t.Fatalf("position %d for %+v", got, exact)
		}
		if !allListed || n%16 != 0 {
			continue
		}
		if night, _ := d.Night(k); night.NothingLeft == exact.Possible || night.SaleOver != exact.Over {
			t.Fatalf("%+v for %+v", night, exact)
		}
		if exact.Possible && want > 0 && want <= d.Near && got == want && !d.IsNear(k) {
			t.Fatalf("not near: %+v", exact)
		}
		if eta := Estimate(&TicketView{exact, info, s.now}); got == want && !reflect.DeepEqual(d.ETA(k), eta) {
			t.Fatalf("a wait of %v for %+v, want %v", d.ETA(k), exact, eta)
		}
	}
}

// compareDraw checks that the chunks have the places of the draw's entrants and no others, and only once it is complete.
func (s *sale) compareDraw(t rapid.TB, d *progress.Document) {
	var chunk []byte
	draw := s.Draw()
	found := uint32(0)
	for n := uint32(1); n <= s.joined; n++ {
		if n%progress.ChunkTickets == 1 {
			chunk = drawChunk(s.Room, progress.ChunkOf(n))
		}
		if got := progress.DrawnPlace(chunk, n); got != 0 {
			found++
			if exact, _ := s.Ticket(n, s.now); got != int(exact.Ordinal) {
				t.Fatalf("the chunk has place %d for %+v", got, exact)
			}
		}
	}
	if found != draw.Entrants || draw.Done != (d.DrawID != "") {
		t.Fatalf("the draw %q has %d places: %+v", d.DrawID, found, draw)
	}
}

func TestEachDrawHasItsOwnID(t *testing.T) {
	drawn := func(entrants uint64, restored bool) string {
		s := newSale(entrants, 60)
		s.join(10, false)
		if restored {
			orPanic(0, s.rooms.BeginEra([32]byte{1}))
		}
		s.run(3)
		return s.document().DrawID
	}
	if id := drawn(1, false); id != drawn(1, false) || id == drawn(1, true) || id == drawn(2, false) {
		t.Errorf("want the id %q on every replica, but not after a restore or for other entrants", id)
	}
}

// TestProgressDuringALongDraw has a lobby that takes several steps to draw, while people leave, join and are admitted.
func TestProgressDuringALongDraw(t *testing.T) {
	t.Parallel()
	s := newSale(1, 6000, waitroom.Tier{Name: "gold", General: 3, Lane: 1})
	s.join(140_000, true)
	s.soldOut[0] = true
	for step, phase := range []string{"drawing", "drawing", "drawing", "line"} {
		s.run(1)
		s.join(2000, true)
		s.leave(0, 40_000, 10)
		s.compare(t)
		if s.last.Document.Phase != phase {
			t.Fatalf("step %d: phase %s", step, s.last.Document.Phase)
		}
	}
	if size := len(orPanic(json.Marshal(s.last.Document))); size > 4000 {
		t.Errorf("the document has %d bytes", size)
	}
}

// TestProgressVectors keeps the vectors for clients in other languages equal to what package progress computes.
func TestProgressVectors(t *testing.T) {
	s := newSale(1, 300, waitroom.Tier{Name: "gold", General: 3, Lane: 1}, waitroom.Tier{Name: "vip", General: 2, Lane: 3})
	s.takeRequests()
	var vectors [][]byte
	note := func(name string) {
		s.compare(t)
		vectors = append(vectors, s.vector(name))
	}
	s.join(9000, true)
	note("lobby")
	s.run(1)
	s.join(600, false)
	note("drawing")
	s.run(2)
	note("drawn")
	s.soldOut[0] = true
	s.run(70)
	s.leave(0, 4000, 5)
	s.leave(1500, 1900, 90)
	note("a night is sold out, and people have left")
	s.soldOut[0] = false
	s.over[2] = true
	s.run(3)
	note("the night is back, and the sale of another has ended")
	delete(s.ids, 1)
	orPanic(0, s.rooms.Set(s.now, &waitroom.Set{Mask: waitroom.SetState, State: waitroom.Paused, Reason: "Rain."}))
	note("paused, with an unpublished night")

	const path = "../../../progress/testdata/vectors.json"
	text := fmt.Appendf(nil, "[%s]\n", bytes.Join(vectors, []byte(",\n")))
	if *update {
		orPanic(0, os.WriteFile(path, text, 0o644))
	}
	if !bytes.Equal(orPanic(os.ReadFile(path)), text) {
		t.Errorf("%s is out of date: run this test with -update", path)
	}
}

// vector returns the document, and one case for each kind of ticket, each on a line.
func (s *sale) vector(name string) []byte {
	d := s.document()
	if d.Phase != "drawing" { // nobody has left this shop, so its pace is unknown, but the vectors need waits too
		d.Pace = new(inputOf(new(s.Info(s.now)))).pace()
	}
	seen := map[string]bool{}
	var cases [][]byte
	for n := uint32(1); n <= s.joined; n++ {
		exact, _ := s.Ticket(n, s.now)
		k := s.known(exact)
		night, listed := d.Night(k)
		kind := fmt.Sprint(k.Tier, exact.State, exact.Position > 1000, night.NothingLeft, night.SaleOver, d.Passed(k), d.IsNear(k))
		if !listed || exact.State > waitroom.Admitted || seen[kind] {
			continue
		}
		seen[kind] = true
		c := map[string]any{
			"drawn_place": k.Drawn, "events": k.Events, "position": d.Position(k), "eta_seconds": d.ETA(k), "passed": d.Passed(k),
			"near": d.IsNear(k), "event_id": night.EventID, "nothing_left": night.NothingLeft, "sale_over": night.SaleOver,
			"requested_ahead": d.RequestedAhead(k),
		}
		if k.Tier != "" {
			c["tier"] = k.Tier
		}
		cases = append(cases, orPanic(json.Marshal(c)))
	}
	return fmt.Appendf(nil, "{\"name\":%q,\n\"document\":%s,\n\"cases\":[\n%s]}", name, orPanic(json.Marshal(d)), bytes.Join(cases, []byte(",\n")))
}

// BenchmarkProgress makes the document of a line of 10 million, of whom a tenth have left.
func BenchmarkProgress(b *testing.B) {
	for _, count := range []int{0, 2, waitroom.MaxTiers} {
		b.Run(fmt.Sprint("tiers=", count), func(b *testing.B) {
			var tiers []waitroom.Tier
			for i := range count {
				tiers = append(tiers, waitroom.Tier{Name: fmt.Sprintf("tier%02d", i), General: uint16(i + 2), Lane: 1})
			}
			s := newSale(1, 6000, tiers...)
			s.run(1)
			for range 1000 {
				s.join(10_000, false)
			}
			s.leave(0, s.joined, 10)
			for b.Loop() {
				s.last = s.last.next(s.Room, s.now, s.ids)
			}
			b.ReportMetric(float64(len(orPanic(json.Marshal(s.last.Document)))), "bytes")
		})
	}
}
