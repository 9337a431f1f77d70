package directory

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"testing"
)

func TestNotesFollowTheEntries(t *testing.T) {
	var w writer
	text := func(seller, venues, reason string) string {
		data, _ := json.Marshal(AuditRecord{Reason: reason, Note: fmt.Sprintf(`{"seller":%q,"venues":[%s]}`, seller, venues)})
		return string(data)
	}
	begin := func(seller, venues string) uint32 {
		w.last++
		w.Begin(AuditEntry{Number: w.last, Share: 1, Action: text(seller, venues, "a reason")})
		return w.last
	}
	want := func(seller string, venues []string, numbers ...uint32) {
		t.Helper()
		var got []uint32
		for _, e := range w.Notes(seller, venues) {
			got = append(got, e.Number)
		}
		slices.Sort(got)
		if !slices.Equal(slices.Compact(got), numbers) {
			t.Errorf("%q in %v has the notes %v, want %v", seller, venues, got, numbers)
		}
		var restored auditStore
		for _, e := range w.Entries() {
			if err := restored.Restore(*e); err != nil {
				t.Fatal(err)
			}
		}
		if !reflect.DeepEqual(w.notes, restored.notes) {
			t.Errorf("the index is %v, and %v after a snapshot", w.notes, restored.notes)
		}
	}
	for _, venues := range []string{`"a"`, `"b"`, `"a","b"`, ``} {
		w.End(begin("ann", venues), false, "result")
	}
	w.End(begin("ann", `"a"`), true, "result")
	pending := begin("bob", `"a"`)
	w.Redact(1, text("ann", `"a"`, ""))
	want("ann", []string{"a"}, 1, 3, 4)
	want("ann", nil, 1, 2, 3, 4)
	want("bob", []string{"b"})
	want("", nil, 1, 2, 3, 4, pending)

	w.add(flood, 1, AuditChanges, false)
	want("", nil, pending)
}
