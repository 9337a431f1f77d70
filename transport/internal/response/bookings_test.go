package response

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/usherhq/usher/engine"
)

// FuzzBooking fills every field of a booking at random, including fields that are added later.
func FuzzBooking(f *testing.F) {
	for seed := range uint64(200) {
		f.Add(seed, "Åsa \"<&>\\ \u2028\x7f\xff\n"[seed%18:])
	}
	f.Fuzz(func(t *testing.T, seed uint64, text string) {
		var b engine.Booking
		fill(reflect.ValueOf(&b).Elem(), rand.New(rand.NewPCG(seed, 0)), text)
		b = Booking(b)
		for i := range b.Tickets {
			b.Tickets[i].CheckedInAt = UTC(b.Tickets[i].CheckedInAt) // as the engine has it
		}
		want, err := json.Marshal(b)
		if got := AppendBooking(nil, &b); err != nil || string(got) != string(want) {
			t.Errorf("got  %s\nwant %s, %v", got, want, err)
		}
	})
}
