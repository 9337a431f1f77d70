package waitroom

import (
	"bytes"
	"fmt"
	"testing"
)

// addInvited adds a room for invited people, in which one of three invitations is used and one is withdrawn.
func addInvited(t testing.TB, rs *Rooms) *Room {
	t.Helper()
	c := wide()
	c.Invited = true
	no, err := rs.Open(1, &OpenRoom{ID: "event/invited", Event: 7, Config: c})
	if err != nil {
		t.Fatal(err)
	}
	if n, err := rs.Invite(&Invite{no, []Invitation{{"one-1", 2}, {"two-2", 0}, {"Three 3", 5}}}); err != nil || n != 3 {
		t.Fatal(n, err)
	}
	if err := rs.Withdraw(1, &Withdraw{no, "TWO2"}); err != nil {
		t.Fatal(err)
	}
	if got, err := rs.JoinInvited(1, &JoinInvited{no, []Guest{{Entrant{ID: ident(1)}, "One 1", "ann"}}}); err != nil || got[0] != (Joined{1, true}) {
		t.Fatal(got, err)
	}
	return rs.Room(no)
}

// TestRoomsWithoutInvitationsStayTheSame checks that a room without invitations is written as by releases that did not
// know them.
func TestRoomsWithoutInvitationsStayTheSame(t *testing.T) {
	rs := New(newStock())
	if _, err := rs.Open(1, &OpenRoom{ID: "event/a", Config: wide()}); err != nil {
		t.Fatal(err)
	}
	if _, err := rs.Join(1, &Join{0, []Entrant{{ID: ident(1)}}}); err != nil {
		t.Fatal(err)
	}
	for _, f := range framesOf(freeze(t, rs)) {
		if f.kind == byte(frameGuests) {
			t.Error("it has a frame that older programs cannot read")
		}
	}
}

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
	t.Logf("%d bytes for each invitation", r.guests.bytes()/MaxInvitations)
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
	if n := r.Info(1).Invitations; n != 1302 || len(r.guests.pages) < 1900 || r.guests.pages[100] != nil {
		t.Errorf("%d are left, in %d pages", n, len(r.guests.pages))
	}
}

// TestNoInvitationIsLeft checks that a room whose invitations are all withdrawn can be restored, and goes on.
func TestNoInvitationIsLeft(t *testing.T) {
	for _, n := range []int{1, invitationsInPage, invitationsInPage + 1, 2*invitationsInPage + 1} {
		rs := New(newStock())
		c := wide()
		c.Invited = true
		no, err := rs.Open(1, &OpenRoom{ID: "event/invited", Event: 7, Config: c})
		if err != nil {
			t.Fatal(err)
		}
		list := make([]Invitation, n)
		for i := range list {
			list[i].Code = fmt.Sprint("code", i)
		}
		if _, err := rs.Invite(&Invite{no, list}); err != nil {
			t.Fatal(err)
		}
		for _, v := range list {
			if err := rs.Withdraw(1, &Withdraw{no, v.Code}); err != nil {
				t.Fatal(err)
			}
		}
		again := thaw(t, freeze(t, rs), newStock())
		for _, x := range []*Rooms{rs, again} {
			if added, err := x.Invite(&Invite{no, list[:1]}); err != nil || added != 1 {
				t.Errorf("%d withdrawn, one invited again: %d, %v", n, added, err)
			}
		}
		if again.Digest() != rs.Digest() || !bytes.Equal(freeze(t, again), freeze(t, rs)) {
			t.Errorf("%d withdrawn: the restored room goes on in another way", n)
		}
	}
}
