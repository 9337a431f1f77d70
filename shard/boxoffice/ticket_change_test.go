package boxoffice

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/usherhq/usher/shard/inventory"
)

var pit = inventory.AreaCode(0, 1)

// sold returns two seats and three places in the pit.
func sold() TicketList {
	return TicketList{SoldTicket(3), SoldTicket(4), SoldTicket(pit), SoldTicket(inventory.AreaCode(0, 2)), SoldTicket(inventory.AreaCode(0, 3))}
}

// TestCodesNeverComeBack: after any changes, each code that was ever issued finds its ticket, and none is issued twice.
func TestCodesNeverComeBack(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		l := sold()
		owners := make(map[uint32]int)
		for i, ticket := range l {
			owners[ticket.Code] = i
		}
		for range rapid.IntRange(1, 30).Draw(t, "steps") {
			i := rapid.IntRange(0, len(l)-1).Draw(t, "ticket")
			step := rapid.SampledFrom([]IssueStep{1, 64, 319}).Draw(t, "step")
			before := l
			unchanged := slices.Clone(l)
			renewed := true
			change := []TicketChange{{Index: uint32(i), Seat: rapid.SampledFrom([]uint32{3, 4, 5, pit}).Draw(t, "seat"), Amount: 100}}
			switch action := rapid.IntRange(0, 2).Draw(t, "action"); {
			case l[i].Ended:
				l = l.Restore([]int{i}, nil)
				renewed = false
			case action == 0:
				l = l.End(change)
				renewed = false
			case action == 1:
				l = l.Reissue(change, 1, step)
			default:
				renewed = change[0].Seat != l[i].Seat
				l = l.Exchange(change, step)
			}
			if _, issued := owners[l[i].Code]; issued == renewed {
				t.Fatalf("%+v has become %+v", before[i], l[i])
			}
			owners[l[i].Code] = i
			for code, want := range owners {
				if got := l.Find(code); got != want {
					t.Fatalf("code %#x finds ticket %d, want %d", code, got, want)
				}
			}
			if err := l.Check(); err != nil || !slices.Equal(before, unchanged) {
				t.Fatalf("%v; the earlier list is %+v, and was %+v", err, before, unchanged)
			}
		}
	})
}

func TestDifferenceCountsPlaces(t *testing.T) {
	before := sold()
	after := before.Exchange([]TicketChange{{Index: 0, Seat: 4}, {Index: 1, Seat: pit}, {Index: 2, Seat: 7}}, 1).End([]TicketChange{{Index: 3}, {Index: 4}})
	free, take := TicketDifference(before, after)
	if !slices.Equal(free, []uint32{3, inventory.AreaCode(0, 2)}) || !slices.Equal(take, []uint32{7}) {
		t.Errorf("it frees %#x, and takes %#x", free, take)
	}
	if got := after.Seats(); !slices.Equal(got, []uint32{4, 7, pit}) {
		t.Errorf("the seats are %#x", got)
	}
}

// TestOfflineScanOfAnOldCode: it uses up a ticket that was moved since, but not one whose code had been revoked.
func TestOfflineScanOfAnOldCode(t *testing.T) {
	const revokedAt = 1000
	moved := sold().Exchange([]TicketChange{{Seat: 9}}, 1)
	reissued := moved.Reissue([]TicketChange{{}}, revokedAt, 1)
	for name, c := range map[string]struct{ got, want bool }{
		"after a move":          {moved[0].CountsScan(3, revokedAt), true},
		"before the revocation": {reissued[0].CountsScan(3, revokedAt-1), true},
		"after the revocation":  {reissued[0].CountsScan(moved[0].Code, revokedAt), false},
		"between two reissues":  {reissued.Reissue([]TicketChange{{}}, revokedAt+2, 1)[0].CountsScan(moved[0].Code, revokedAt+1), false},
		"the new code":          {reissued[0].CountsScan(reissued[0].Code, revokedAt), true},
	} {
		if c.got != c.want {
			t.Errorf("%s: the scan counts: %v", name, c.got)
		}
	}
}

func TestCodesAreUsedUp(t *testing.T) {
	l := sold().Reissue([]TicketChange{{}}, 1, maxIssue-1)
	if l.CodesUsedUp() || !l.Reissue([]TicketChange{{}}, 1, 64).CodesUsedUp() {
		t.Errorf("the last issue is not noticed after %+v", l[0])
	}
}
