package engine

import (
	"encoding/json"
	"testing"

	"pgregory.net/rapid"
)

// TestFingerprintIsJSON compares the text that fingerprints cover with what package json makes of a request. It fails when a
// request struct gets a field that appendRequest does not know. Such a field needs omitempty.
func TestFingerprintIsJSON(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		r := rapid.Make[HoldRequest]().Draw(t, "request")
		items := append(r.Items, ItemRequest{})
		want, wantErr := json.Marshal([]any{items, r.AnyOf, r.SameSeats, r.Mode, r.Accept, r.Orphans, r.TTL, r.HolderID})
		got, err := appendRequest(nil, &r, items, r.HolderID)
		if string(got) != string(want) || (err == nil) != (wantErr == nil) {
			t.Fatalf("%s, %v\nwant %s, %v", got, err, want, wantErr)
		}
	})
}
