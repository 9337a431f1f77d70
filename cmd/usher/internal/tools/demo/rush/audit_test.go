package rush

import (
	"maps"
	"slices"
	"testing"
)

func TestCompare(t *testing.T) {
	ada := sale{bookingID: "b1", holdID: "h1", seatIDs: []string{"A-1", "A-2"}}
	bob := sale{bookingID: "b2", holdID: "h2", seatIDs: []string{"A-2"}}
	adasBooking := &storedBooking{holdID: "h1", seatIDs: ada.seatIDs}
	bobsBooking := &storedBooking{holdID: "h2", seatIDs: bob.seatIDs}
	type replica = map[string]*storedBooking
	for name, c := range map[string]struct {
		sales  []sale
		stored replica
		twice  []string
		lost   int
	}{
		"all is well":                       {sales: []sale{ada}, stored: replica{"b1": adasBooking}},
		"the booking is gone":               {sales: []sale{ada}, stored: replica{}, lost: 1},
		"its id was given to another buyer": {sales: []sale{ada}, stored: replica{"b1": {holdID: "h9", seatIDs: ada.seatIDs}}, lost: 1},
		"a seat is gone without a reason":   {sales: []sale{ada}, stored: replica{"b1": {holdID: "h1", seatIDs: []string{"A-1"}}}, lost: 1},
		"a lost seat was sold again":        {sales: []sale{ada, bob}, stored: replica{"b2": bobsBooking}, twice: []string{"A-2"}, lost: 1},
		"two buyers have one seat":          {sales: []sale{ada, bob}, stored: replica{"b1": adasBooking, "b2": bobsBooking}, twice: []string{"A-2"}},
		"a visitor has a buyer's seat":      {sales: []sale{ada}, stored: replica{"b1": adasBooking, "b2": bobsBooking}, twice: []string{"A-2"}},
		"staff have cancelled a seat, which was sold again": {
			sales: []sale{ada, bob}, stored: replica{"b1": {holdID: "h1", seatIDs: []string{"A-1"}, changed: true}, "b2": bobsBooking},
		},
	} {
		found := findings{soldTwice: map[string]bool{}, lost: map[int]bool{}}
		lost := found.compare(c.sales, c.stored)
		if twice := slices.Sorted(maps.Keys(found.soldTwice)); !slices.Equal(twice, c.twice) || lost != c.lost || len(found.lost) != c.lost {
			t.Errorf("%s: %v sold twice and %d lost, want %v and %d", name, twice, lost, c.twice, c.lost)
		}
	}
}

func TestAuditFailsForEachFault(t *testing.T) {
	for _, a := range []Audit{{SoldTwice: 1, DigestsAgree: true}, {SalesLost: 1, DigestsAgree: true}, {}} {
		if a.Err() == nil {
			t.Errorf("%+v has passed", a)
		}
	}
	if err := (&Audit{DigestsAgree: true}).Err(); err != nil {
		t.Error(err)
	}
}

func TestCrowdShrinksOnABusyMachine(t *testing.T) {
	for cores, want := range map[float64]int{2: FullCrowd, 1.5: FullCrowd, 1: 100_000, 0.7: 70_000, 0.1: smallestCrowd} {
		if got := crowdFor(cores); got != want {
			t.Errorf("%d people for %v cores, want %d", got, cores, want)
		}
	}
}
