package group_test

import (
	"bytes"
	"testing"

	"github.com/usherhq/usher/raftfsm/command/commandtest"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// newInvitedMachine returns a machine with one event of 20 seats, whose waiting room is for invited people. Ann, who has
// ticket 1, may have three seats.
func newInvitedMachine(t *testing.T) *world {
	t.Helper()
	m := newWorld(t, commandtest.TightRoom())
	cfg := commandtest.TightRoom()
	cfg.Invited = true
	made := m.ok(group.Envelope{Cmd: &shard.CreateEvent{ID: "b:2026-01-01", Chart: [32]byte{1}, Rules: inventory.Rules{Gated: true, PerHolder: inventory.CountHolders}}})
	open := commandtest.OpenRoom(made.Event, cfg)
	open.Cmd.(*waitroom.OpenRoom).ID = "event/b"
	if res := m.ok(open); made.Event != 3 || res.Number != 1 {
		t.Fatalf("event %d, room %d", made.Event, res.Number)
	}
	m.ok(group.Envelope{Cmd: &waitroom.Invite{Room: 1, List: []waitroom.Invitation{{Code: "three", Seats: 3}}}})
	ann := commandtest.Join(1).Cmd.(*waitroom.Join).Entrants[0]
	res := m.ok(group.Envelope{Cmd: &waitroom.JoinInvited{Room: 1, Invitees: []waitroom.Invitee{{Entrant: ann, Code: "THREE", Holder: "ann"}}}})
	if len(res.Joined) != 1 || res.Joined[0].Ticket != 1 {
		t.Fatalf("%+v", res.Joined)
	}
	m.refused(waitroom.ErrInvitationRequired, group.Envelope{Cmd: &waitroom.Join{Room: 1, Entrants: []waitroom.Entrant{ann}}})
	m.admit()
	return m
}

func invitedHold(seats ...uint32) group.Envelope {
	c := commandtest.AdmittedHold(1, 3, seats...)
	c.Admission.Room = 1
	c.Cmd.(*shard.Hold).TTL = inventory.MinTTL
	return c
}

// TestLateMoneyKeepsToTheInvitation checks that money which comes after the end of its hold buys no more seats than the
// holder's invitation allows, also on a replica that was restored from a snapshot.
func TestLateMoneyKeepsToTheInvitation(t *testing.T) {
	for _, restored := range []bool{false, true} {
		for more, want := range map[int]shard.CheckoutState{1: shard.CheckoutCaptured, 2: shard.CheckoutUnwinding} {
			m := newInvitedMachine(t)
			hold := m.ok(invitedHold(1, 2))
			n := m.pays(3, hold.Number)
			m.at += inventory.MinTTL + 30_000
			m.ok(group.Envelope{Cmd: &shard.Expire{Limit: 10}})
			if restored {
				var b bytes.Buffer
				if _, err := m.Freeze().WriteTo(&b); err != nil {
					t.Fatal(err)
				}
				if err := m.Restore(&b, nil, 0); err != nil {
					t.Fatal(err)
				}
			}
			m.ok(invitedHold([]uint32{7, 8}[:more]...))
			m.says(n, shard.ReportCaptured, want)
		}
	}
}

// TestEarlyRefusalKeepsToTheInvitation checks that a claim above the limit is refused without the log, with the limit.
func TestEarlyRefusalKeepsToTheInvitation(t *testing.T) {
	m := newInvitedMachine(t)
	c := invitedHold(1, 2, 3, 4)
	var out shard.Result
	if !m.State.RefuseHold(m.at, c.Cmd.(*shard.Hold), &out) || out.Err != inventory.ErrLimitExceeded || out.Number != 3 || out.Count != 0 {
		t.Errorf("%+v", out)
	}
	c = invitedHold(1, 2, 3)
	if m.State.RefuseHold(m.at, c.Cmd.(*shard.Hold), &out) {
		t.Errorf("three seats: %v", out.Err)
	}
}
