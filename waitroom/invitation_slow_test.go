//go:build slow

package waitroom

import (
	"bytes"
	"fmt"
	"testing"
)

// TestManyInvitations fills a room, in which most invitations are then withdrawn. Frames and pages end in all kinds of
// places.
func TestManyInvitations(t *testing.T) {
	rs := New(newStock())
	r := addInvited(t, rs)
	added := uint32(0)
	for i := 0; added+2 < MaxInvitations; i++ {
		var list []Invitation
		for k := range min(5000, MaxInvitations-int(added)-2) {
			list = append(list, Invitation{Code: fmt.Sprintf("ACDE-%03d-%04d", i, k)})
		}
		n, err := rs.Invite(&Invite{r.no, list})
		if err != nil {
			t.Fatal(err)
		}
		added += n
	}
	if _, err := rs.Invite(&Invite{r.no, []Invitation{{Code: "ACDE 000 0000", Seats: 3}, {Code: "one more"}}}); err != ErrTooManyInvitations {
		t.Errorf("one more: %v", err)
	}
	if v, _ := r.Invitation("acde0000000"); v.Seats != 0 {
		t.Errorf("a refused command has changed %+v", v)
	}
	t.Logf("%d bytes for each invitation", r.invited.bytes()/MaxInvitations)
	for i := range added - 1300 {
		if err := rs.Withdraw(1, &Withdraw{r.no, fmt.Sprintf("ACDE%03d%04d", i/5000, i%5000)}); err != nil {
			t.Fatal(i, err)
		}
	}
	b := freeze(t, rs)
	again := thaw(t, b, newStock())
	if err := rs.Check(); err != nil {
		t.Error(err)
	}
	if !bytes.Equal(freeze(t, again), b) || again.Digest() != rs.Digest() {
		t.Error("the restored room is written otherwise")
	}
	if n := r.Info(1).Invitations; n != 1302 || len(r.invited.pages) < 1900 || r.invited.pages[100] != nil {
		t.Errorf("%d are left, in %d pages", n, len(r.invited.pages))
	}
}
