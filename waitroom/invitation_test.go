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
	if got, err := rs.JoinInvited(1, &JoinInvited{Room: no, Invitees: []Invitee{{Entrant{ID: ident(1)}, "One 1", "ann"}}}); err != nil || got[0] != (Joined{1, true}) {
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
	if _, err := rs.Join(1, &Join{Room: 0, Entrants: []Entrant{{ID: ident(1)}}}); err != nil {
		t.Fatal(err)
	}
	for _, f := range framesOf(freeze(t, rs)) {
		if f.kind == byte(frameInvitations) {
			t.Error("it has a frame that older programs cannot read")
		}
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
