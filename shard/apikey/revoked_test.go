package apikey

import (
	"bytes"
	"errors"
	"testing"
)

func TestSnapshot(t *testing.T) {
	var r Revoked
	for _, id := range []string{"key_c", "key_a", "key_b", "key_a"} {
		r.Add(Of(id))
	}
	frozen := r
	r.Add(Of("key_d"))
	var b bytes.Buffer
	if _, err := frozen.WriteTo(&b); err != nil {
		t.Fatal(err)
	}
	got, err := Restore(bytes.NewReader(b.Bytes()))
	if err != nil || got.Digest() != frozen.Digest() || got.Digest() == r.Digest() {
		t.Fatalf("restored %v from %v: %v", got, frozen, err)
	}
	for id, want := range map[string]bool{"key_a": true, "key_b": true, "key_c": true, "key_d": false, "": false} {
		if got.Has(Of(id)) != want {
			t.Errorf("%q is revoked: %v", id, !want)
		}
	}
	for n := range b.Len() {
		if _, err := Restore(bytes.NewReader(b.Bytes()[:n])); !errors.Is(err, ErrBadSnapshot) {
			t.Errorf("the first %d bytes: %v", n, err)
		}
	}
}

// TestOf pins the hash, which the log stores.
func TestOf(t *testing.T) {
	if got := Of("a"); got != 0xaf63dc4c8601ec8c {
		t.Errorf("%x", got)
	}
}

func TestExpiredSessionsAreForgotten(t *testing.T) {
	var r Revoked
	r.Add(1)
	onlyKey := r
	r.AddExpiring(10, &RevokeExpiring{Keys: []Expiring{{3, 100}, {2, 200}, {1, 100}}, At: 10})
	var b bytes.Buffer
	_, _ = r.WriteTo(&b)
	got, err := Restore(&b)
	if err != nil || got.Digest() != r.Digest() {
		t.Fatalf("restored %v from %v: %v", got, r, err)
	}
	for _, step := range []struct {
		log, wall int64
		want      [3]bool
	}{{999, 99, [3]bool{true, true, true}}, {99, 999, [3]bool{true, true, true}}, {100, 100, [3]bool{true, true}}, {200, 200, [3]bool{true}}} {
		got.AddExpiring(step.log, &RevokeExpiring{At: step.wall})
		if has := [3]bool{got.Has(1), got.Has(2), got.Has(3)}; has != step.want {
			t.Errorf("%+v: %v", step, has)
		}
	}
	if got.Digest() != onlyKey.Digest() || !r.Has(3) {
		t.Errorf("%v is left of %v", got, r)
	}
}
