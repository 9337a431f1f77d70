package transport

import (
	"bytes"
	"encoding/hex"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/live"
)

// TestFramesMatchTheManual compares frames with bytes worked out by hand from docs/api/live.md.
func TestFramesMatchTheManual(t *testing.T) {
	m := &engine.SeatMap{EventID: "e:2030-01-01", Epoch: strings.Repeat("ab", 16), Version: 300, Seats: 5, Packed: []byte{0b11100100, 0b01}}
	d := engine.Delta{From: 300, To: 303, Seats: []engine.SeatChange{{Seat: 0, Status: 1}, {Seat: 2, Status: 2}, {Seat: 40, Status: 3}}}
	standing := &engine.SeatMap{EventID: m.EventID, Epoch: m.Epoch, Version: 300, Seats: 5, Packed: m.Packed, Areas: []engine.AreaCount{{Free: 12}, {Free: 0}}}
	pit := engine.Delta{From: 300, To: 303, Areas: []engine.AreaFree{{Index: 0, Free: 11}, {Index: 7, Free: 0}}}
	text := []struct{ got, want string }{
		{string(live.AppendJSONSnapshot(nil, 1, standing)), `{"id":1,"snapshot":{"event_id":"e:2030-01-01","epoch":"` + m.Epoch + `","version":300,"seats":"5AE=","areas":[[0,12],[1,0]]}}`},
		{string(live.AppendJSONDelta(nil, m.EventID, pit)), `{"delta":{"event_id":"e:2030-01-01","from":300,"to":303,"seats":[],"areas":[[0,11],[7,0]]}}`},
		{string(live.AreasFrame(m.EventID, &pit.From, pit.To, pit.Areas)), `{"areas":{"event_id":"e:2030-01-01","from":300,"to":303,"areas":[[0,11],[7,0]]}}`},
		{string(live.AreasFrame(m.EventID, nil, 300, live.AllAreas(standing))), `{"areas":{"event_id":"e:2030-01-01","to":300,"areas":[[0,12],[1,0]]}}`},
		{string(live.AppendJSONSnapshot(nil, 1, m)), `{"id":1,"snapshot":{"event_id":"e:2030-01-01","epoch":"` + m.Epoch + `","version":300,"seats":"5AE="}}`},
		{string(live.AppendJSONDelta(nil, m.EventID, d)), `{"delta":{"event_id":"e:2030-01-01","from":300,"to":303,"seats":[[0,1],[2,2],[40,3]]}}`},
		{hex.EncodeToString(live.AppendBinSnapshot(nil, 1, m)), "01" + "01" + "ac02" + "05" + m.Epoch + "e401"},
		{hex.EncodeToString(live.AppendBinDelta(nil, 200, d)), "02" + "c801" + "ac02" + "af02" + "03" + "01" + "06" + "9701"},
	}
	for i, c := range text {
		if c.got != c.want {
			t.Errorf("frame %d: got %s\nwant %s", i, c.got, c.want)
		}
	}
}

func TestParseBinFrame(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	for range 500 {
		d := engine.Delta{From: rng.Uint64N(1 << 53), To: rng.Uint64N(1 << 53), Seats: []engine.SeatChange{}}
		for seat := rng.Uint32N(100); seat < 100_000 && len(d.Seats) < 50; seat += 1 + rng.Uint32N(3000) {
			d.Seats = append(d.Seats, engine.SeatChange{Seat: seat, Status: engine.SeatStatus(rng.IntN(4))})
		}
		id := rng.Uint64N(1 << 20)
		f, err := ParseBinFrame(live.AppendBinDelta(nil, id, d))
		if err != nil || f.ID != id || !reflect.DeepEqual(*f.Delta, d) {
			t.Fatalf("got %+v, %v; want %+v", f, err, d)
		}
	}
}

func FuzzBinFrame(f *testing.F) {
	f.Add([]byte{})
	f.Add(live.AppendBinDelta(nil, 3, engine.Delta{From: 1, To: 2, Seats: []engine.SeatChange{{Seat: 5, Status: 2}, {Seat: 1 << 30, Status: 1}}}))
	f.Add(live.AppendBinSnapshot(nil, 3, &engine.SeatMap{Epoch: strings.Repeat("0f", 16), Version: 9, Seats: 7, Packed: []byte{1, 2}}))
	f.Add([]byte{2, 0, 0, 0, 255, 255, 255, 255, 255, 255, 255, 255, 255, 1})
	f.Fuzz(func(t *testing.T, data []byte) {
		frame, err := ParseBinFrame(data)
		if err != nil {
			return
		}
		var again []byte
		if frame.Delta != nil {
			again = live.AppendBinDelta(nil, frame.ID, *frame.Delta)
		} else {
			again = live.AppendBinSnapshot(nil, frame.ID, &engine.SeatMap{
				Epoch: hex.EncodeToString(frame.Epoch[:]), Version: frame.Version, Seats: frame.Seats, Packed: frame.Packed})
		}
		if !bytes.Equal(again, data) {
			t.Fatalf("one frame, two encodings: %x and %x", data, again)
		}
	})
}
