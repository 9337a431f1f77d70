package rooms

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/waitroom"
)

// TestEveryChangeIsListed checks what gateways rely on: ChangedSince names each ticket whose place must be read again.
func TestEveryChangeIsListed(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		x, err := NewRun(property.Rapid(t))
		if err != nil {
			t.Fatal(err)
		}
		step := property.Stepper(x)
		for range 40 {
			before := x.rooms.Room(0).Info(x.now)
			was := privateFields(x)
			if err := step(); err != nil {
				t.Fatal(err)
			}
			r := x.rooms.Room(0)
			if list, _ := r.ChangedSince(r.Version()); len(list) > 0 {
				t.Fatalf("tickets %v changed without a new version", list)
			}
			list, known := r.ChangedSince(before.Version)
			if !known || r.Info(x.now).Epoch != before.Epoch {
				continue
			}
			for i, is := range privateFields(x)[:len(was)] {
				if is != was[i] && !slices.Contains(list, uint32(i+1)) {
					t.Fatalf("ticket %d changed from %+v to %+v, but the list is %v", i+1, was[i], is, list)
				}
			}
		}
	})
}

type privateField struct {
	waitroom.Admission
	request waitroom.PackedRequest
	offer   waitroom.Offer
	mailed  bool
}

// privateFields returns what the progress document cannot tell about each ticket of the first room.
func privateFields(x *Run) (list []privateField) {
	for n := uint32(1); ; n++ {
		a, ok := x.rooms.Room(0).Admission(n)
		if !ok {
			return list
		}
		a.State = max(a.State, waitroom.Waiting)
		if a.Deadline == 0 {
			a.KeyNo = 0
		}
		t, _ := x.rooms.Room(0).Ticket(n, x.now)
		list = append(list, privateField{a, t.Request, t.Offer, t.Mailed})
	}
}
