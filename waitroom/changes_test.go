package waitroom

import "testing"

func TestChangesAreCompleteOrUnknown(t *testing.T) {
	rs := New(newStock())
	if _, err := rs.Open(1, &OpenRoom{ID: "event/x", Config: testConfig()}); err != nil {
		t.Fatal(err)
	}
	const all = 3 * keptChanges
	crowd := make([]Entrant, all)
	for i := range crowd {
		crowd[i].ID = ident(uint64(i))
	}
	if _, err := rs.Join(1, &Join{Room: 0, Entrants: crowd}); err != nil {
		t.Fatal(err)
	}
	for n := range uint32(all) {
		if err := rs.Leave(1, &Leave{0, n + 1}); err != nil {
			t.Fatal(err)
		}
	}
	r := rs.Room(0)
	for back, known := range map[int]bool{0: true, 1: true, 2 * keptChanges: true, 2*keptChanges + 1: false} {
		if list, ok := r.ChangedSince(r.version - uint64(back)); ok != known || ok && len(list) != back {
			t.Errorf("%d versions back: %d changes, known: %v", back, len(list), ok)
		}
	}
	if _, ok := thaw(t, freeze(t, rs), newStock()).Room(0).ChangedSince(r.version - 1); ok {
		t.Error("a room from a snapshot claims to know earlier changes")
	}
}
