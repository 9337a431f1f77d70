package request

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/problem"
)

// FuzzReservation starts with the bodies in testdata/reservations.txt, one for each possible mistake. Each body must
// give a reservation, or a 400 that names a field. An accepted reservation is for one event or for several, and asks
// for something.
func FuzzReservation(f *testing.F) {
	bodies, err := os.ReadFile("testdata/reservations.txt")
	if err != nil {
		f.Fatal(err)
	}
	for body := range bytes.Lines(bodies) {
		f.Add(bytes.TrimSuffix(body, []byte("\n")))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		body := ReadObject(data)
		req := Reservation(body, func() string { return body.Text("holder_id") })
		if err := body.Done(); err != nil {
			var p *problem.Problem
			if !errors.As(err, &p) || p.Status != 400 || p.Extra["field"] == nil {
				t.Fatalf("refused with %v", err)
			}
			return
		}
		if !json.Valid(data) || (req.EventID == "") == (req.Items == nil) || req.HolderID == "" {
			t.Fatalf("accepted %+v", req)
		}
		items := req.Items
		if items == nil {
			items = []engine.ItemRequest{{SeatIDs: req.SeatIDs, Best: req.Best, Areas: req.Areas}}
		}
		for _, it := range items {
			if it.SeatIDs != nil && it.Best != nil || it.SeatIDs == nil && it.Best == nil && it.Areas == nil {
				t.Fatalf("accepted %+v", it)
			}
		}
	})
}
