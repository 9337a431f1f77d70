package seating

import (
	"encoding/hex"
	"reflect"
	"testing"
)

func TestPlanWithUnits(t *testing.T) {
	withUnits := func(units ...Unit) *PlanSpec {
		return &PlanSpec{Categories: 1, Areas: []PlanArea{{Capacity: 5}, {Capacity: 2}}, Units: units}
	}
	s := withUnits(Unit{"a", 1}, Unit{"bc", 1})
	doc := s.Encode()
	// Logs contain such documents, so these bytes must never change.
	if got, want := hex.EncodeToString(doc), "040201016101026263"+"0101000000020005000200"; got != want {
		t.Fatalf("the document is %s, want %s", got, want)
	}
	p := planFrom(t, s)
	if index, found := p.FindUnit("bc"); !reflect.DeepEqual(p.spec(), s) || index != 1 || !found || p.UnitsIn(0) != 0 || p.UnitsIn(1) != 2 {
		t.Errorf("got %+v, want %+v", p.spec(), s)
	}
	for n := range doc {
		wantBadPlan(t, doc[:n], "cut after byte", n)
	}
	for i, units := range [][]Unit{{{"a", 1}}, {{"a", 1}, {"a", 1}}, {{"a", 1}, {"", 1}}, {{"a", 2}}} {
		wantBadPlan(t, withUnits(units...).Encode(), "case", i)
	}
}
