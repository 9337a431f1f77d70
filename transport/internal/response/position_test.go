package response

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/usherhq/usher/engine"
)

// FuzzPosition fills every field of a position at random, including fields that are added later.
func FuzzPosition(f *testing.F) {
	for seed := range uint64(100) {
		f.Add(seed, "Åsa \"<&>\\ \u2028\x7f\xff\n"[seed%18:])
	}
	f.Fuzz(func(t *testing.T, seed uint64, text string) {
		var p engine.Place
		fill(reflect.ValueOf(&p).Elem(), rand.New(rand.NewPCG(seed, 0)), text)
		want, err := json.Marshal(Position(p))
		if got := AppendPosition(nil, &p); err != nil || string(got) != string(want) {
			t.Errorf("got  %s\nwant %s, %v", got, want, err)
		}
	})
}
