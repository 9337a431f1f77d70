package rooms

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/waitroom"
)

// codes is the number of codes, fewer than there are people.
const codes = 40

func (x *Run) code() string {
	return fmt.Sprintf(property.Pick(x.Dice, "guest %02d", "GUEST-%02d", "gu-est%02d ", "Guest%02d"), x.Roll(codes))
}

func (x *Run) invite() error {
	no, m := x.room()
	c := &waitroom.Invite{Room: no}
	for range 1 + x.Roll(codes/2) {
		c.List = append(c.List, waitroom.Invitation{Code: x.code(), Seats: property.Pick[uint32](x.Dice, 0, 1, 2, 2, 6)})
	}

	if property.OneIn(x.Dice, 20) {
		c.List[0] = property.Pick(x.Dice, waitroom.Invitation{Code: " - "}, waitroom.Invitation{Code: "many", Seats: 1001})
	}
	type result struct {
		added uint32
		err   error
	}
	a, b := both(x, func(rs *waitroom.Rooms) result { n, err := rs.Invite(c); return result{n, err} })
	want := result{err: waitroom.ErrUnknownRoom}
	if m != nil {
		want.added, want.err = m.Invite(c.List)
	}
	if a != want || b != want {
		return fmt.Errorf("inviting %v returned %v, on the replica %v, model %v", c.List, a, b, want)
	}
	return nil
}

func (x *Run) withdraw() error {
	no, m := x.room()
	c := &waitroom.Withdraw{Room: no, Code: x.code()}
	return x.apply(c, m, func() error { return m.Withdraw(x.now, c.Code) })
}

// joinInvitees lets people join with codes. Most have a code of their own, so that not only the first ones get in.
func (x *Run) joinInvitees(no uint32, m *Model, n int) error {
	c := &waitroom.JoinInvited{Room: no, Requests: true}
	for range n {
		e := x.entrant(m)
		code := x.code()
		who := slices.Index(holderIDs[:], e.ID)
		if x.Roll(3) > 0 {
			code = fmt.Sprintf("guest%02d", who%codes)
		}
		c.Invitees = append(c.Invitees, waitroom.Invitee{Entrant: e, Code: code, Holder: holderName(who)})
	}
	type result struct {
		list []waitroom.Joined
		err  error
	}
	a, b := both(x, func(rs *waitroom.Rooms) result { list, err := rs.JoinInvited(x.now, c); return result{list, err} })
	want := result{err: waitroom.ErrUnknownRoom}
	if m != nil {
		want.list, want.err = m.JoinInvited(x.now, c.Invitees)
	}
	agrees := func(got result) bool { return got.err == want.err && slices.Equal(got.list, want.list) }
	if !agrees(a) || !agrees(b) {
		return fmt.Errorf("joining as %v\nreturned %v\nreplica  %v\nmodel    %v", c.Invitees, a, b, want)
	}
	return nil
}

func (m *Model) compareInvitations(rs *waitroom.Rooms) error {
	r := rs.Room(m.No)
	var want, got []waitroom.InvitationInfo
	for _, v := range m.Invitations {
		info := waitroom.InvitationInfo{Code: v.Text, Seats: v.Seats, Holder: v.Holder, Ticket: v.Ticket}
		want = append(want, info)
		if found, ok := r.Invitation(normalizeCode(v.Text)); !ok || found != info {
			return fmt.Errorf("invitation %q is %+v, model %+v", v.Text, found, info)
		}
	}

	for from := uint32(1); from != 0; {
		from = r.Invitations(from, 3, func(v waitroom.InvitationInfo) { got = append(got, v) })
	}
	if !slices.Equal(got, want) {
		return fmt.Errorf("invitations are\n%v\nmodel\n%v", got, want)
	}

	for who := range holderIDs {
		name := holderName(who)
		for _, e := range m.Events {
			if got, want := rs.SeatsAllowed(e, []byte(name)), m.seatsAllowed(name); got != want {
				return fmt.Errorf("%s may have %d seats of event %d, model %d", name, got, e, want)
			}
		}
	}
	return nil
}
