package erasures

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/usherhq/usher/raftfsm/directory"
)

func in(venues ...string) *directory.Erasure {
	return &directory.Erasure{Venues: venues}
}

func TestShares(t *testing.T) {
	var open []*directory.Erasure
	fill := func(organizer ...string) (n int) {
		for ; len(open) < directory.MaxOpenErasures && checkShare(organizer, open) == nil; n++ {
			open = append(open, in(organizer...))
		}
		return n
	}
	if got := []int{fill("a"), fill("a", "a2"), fill("b"), fill(), fill("c")}; !slices.Equal(got, []int{500, 0, 250, 150, 1}) {
		t.Errorf("the shares are %v", got)
	}
	open = nil
	for i := range 50 {
		fill("a", strconv.Itoa(i))
	}
	if fill("b") == 0 || fill() == 0 {
		t.Error("50 keys of one organizer have taken all slots")
	}
}

func TestRotation(t *testing.T) {
	waiting := []*directory.Erasure{in("a"), in("a"), in("a"), in("a", "x"), in("a", "y"), in(), in(), in("b"), in("b")}
	var r rotation
	var order []string
	for len(waiting) > 0 {
		at := slices.Index(waiting, r.next(waiting))
		order = append(order, strings.Join(waiting[at].Venues, ""))
		waiting = slices.Delete(waiting, at, at+1)
	}
	if want := []string{"a", "", "b", "ax", "", "b", "ay", "a", "a"}; !slices.Equal(order, want) {
		t.Errorf("the order is %q, want %q", order, want)
	}
}
