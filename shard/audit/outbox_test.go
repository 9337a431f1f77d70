package audit

import (
	"bytes"
	"errors"
	"reflect"
	"testing"
)

func outboxOf(actions ...string) (o Outbox) {
	for i, action := range actions {
		o.Add(&Entry{ID: ID{Origin: 1, Sequence: uint64(i)}, At: 2, Share: 3, Routine: true, Action: action})
	}
	return o
}

func TestTrimKeepsLaterEntries(t *testing.T) {
	o := outboxOf("a", "b", "c")
	frozen := o
	for _, end := range []uint64{2, 2, 1} { // a retry, and a deposed leader's command
		o.Trim(&Trim{End: end})
	}
	if left := o.Entries(); len(left) != 1 || left[0].Action != "c" || o.End() != 3 || o.Bytes() != left[0].Size() {
		t.Errorf("the outbox is %+v", o)
	}
	if !reflect.DeepEqual(frozen, outboxOf("a", "b", "c")) || frozen.Digest() == o.Digest() {
		t.Errorf("the copy is %+v, with digest %x", frozen, frozen.Digest())
	}
	o.Trim(&Trim{End: 100})
	if o.End() != 3 || o.Bytes() != 0 || o.Digest() == 0 {
		t.Errorf("the emptied outbox is %+v", o)
	}
}

func TestSnapshot(t *testing.T) {
	o := outboxOf("a", "b", string(make([]byte, MaxAction)))
	o.Trim(&Trim{End: 1})
	var snapshot bytes.Buffer
	if _, err := o.WriteTo(&snapshot); err != nil {
		t.Fatal(err)
	}
	data := snapshot.Bytes()
	if got, err := Restore(bytes.NewReader(data)); err != nil || !reflect.DeepEqual(got, o) {
		t.Errorf("restored %+v: %v", got, err)
	}
	for size := range len(data) {
		if _, err := Restore(bytes.NewReader(data[:size])); !errors.Is(err, ErrBadSnapshot) {
			t.Fatalf("the first %d bytes: %v", size, err)
		}
	}
}
