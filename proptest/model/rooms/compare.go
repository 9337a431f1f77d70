package rooms

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"reflect"
	"slices"

	"github.com/usherhq/usher/waitroom"
)

func (x *Run) compare(rs *waitroom.Rooms) error {
	if rs.Len() != len(x.models) || rs.Room(uint32(len(x.models))) != nil {
		return fmt.Errorf("%d rooms, model %d", rs.Len(), len(x.models))
	}
	due := false
	for _, m := range x.models {
		r := rs.Room(m.No)
		if no, ok := rs.Find(m.ID); !ok || no != m.No {
			return fmt.Errorf("looking up room %s returned room %d", m.ID, no)
		}
		for _, e := range m.Events {
			if no, ok := rs.ForChannel(e, m.Channel); !ok || no != m.No {
				return fmt.Errorf("looking up the room of event %d returned room %d", e, no)
			}
		}
		for _, step := range []func(*waitroom.Room, int64) error{m.compareInfo, m.compareTickets, m.compareSessions, m.compareDraw, m.compareDemand} {
			if err := step(r, x.now); err != nil {
				return fmt.Errorf("room %s: %w", m.ID, err)
			}
		}
		due = due || m.due(x.now)
		if m.Channel != "" {
			continue
		}
		if err := cmp.Or(m.compareInvitations(rs), m.compareParties(rs)); err != nil {
			return fmt.Errorf("room %s: %w", m.ID, err)
		}
	}
	if due && !rs.Due(x.now) {
		return fmt.Errorf("nothing is due at %d, but in the model something is", x.now)
	}
	return nil
}

// compareInfo compares a room's summary. What the model does not predict, such as the version and the epoch, is copied from the
// real room.
func (m *Model) compareInfo(r *waitroom.Room, now int64) error {
	got := r.Info(now)
	invitations := m.general().Invitations
	want := waitroom.RoomInfo{
		No: m.No, ID: m.ID, Events: m.Events, Config: m.Cfg, State: m.State, Reason: m.Reason, Message: m.Message, Phase: m.Phase, Pace: m.Pace,
		Version: got.Version, KeyNo: m.KeyNo, Epoch: got.Epoch, Secret: [32]byte{7}, Eras: got.Eras, Joined: uint64(len(m.Tickets)),
		InLobby: uint32(m.count(waitroom.InLobby)), Waiting: uint32(m.count(waitroom.Waiting)), Possible: uint32(m.countPossible()),
		Admitted: uint32(m.count(waitroom.Admitted)), InShop: uint32(m.count(waitroom.InShop)), Active: uint32(int(m.Cfg.MaxActive) - m.space(now)),
		Over:           uint64(m.count(waitroom.Lapsed, waitroom.TimedOut, waitroom.GaveUp, waitroom.Finished, waitroom.Forgotten)),
		AdmittedMinute: uint32(lastMinute(m.Admissions, now)), GaveUpMinute: uint32(lastMinute(m.GaveUp, now)),
		Invitations: uint32(len(invitations)), Invited: uint32(len(slices.DeleteFunc(slices.Clone(invitations), func(v *Invitation) bool { return v.Holder == "" }))),
		Near: uint32(m.near()), GaveUpNear: uint32(lastMinute(m.GaveUpNear, now)), Pacing: m.Pacing,
		Rivals: uint32(len(m.rivals(now))), General: m.General, Channel: m.Channel, TakesRequests: m.TakesRequests, Names: m.Names, Requests: uint32(len(m.requests())),
	}
	for i, e := range m.Events {
		if m.supply(e).Left {
			want.Left |= 1 << i
		}
	}
	if m.Since != 0 {
		want.WindowMS = min(now-m.Since, 60_000)
	}
	if !reflect.DeepEqual(got, want) {
		return fmt.Errorf("its info is\n%+v\nmodel\n%+v", got, want)
	}
	var eras []uint32
	for _, e := range got.Eras {
		eras = append(eras, e.First)
	}
	if !slices.Equal(eras, m.Eras) {
		return fmt.Errorf("eras begin with %v, model %v", eras, m.Eras)
	}
	return nil
}

// near returns how many waiting holders would be admitted within half an hour at the present pace.
func (m *Model) near() int { return min(m.count(waitroom.Waiting), 30*int(m.Pace)) }

func (m *Model) compareTickets(r *waitroom.Room, now int64) error {
	positions := m.positions()
	newest := map[[16]byte]uint32{}
	for _, t := range m.Tickets {
		want := waitroom.TicketInfo{
			State: t.State, Lane: t.Lane, Wanted: t.Nights, Entrant: t.ID, Ordinal: uint64(t.Position), Deadline: t.Deadline, Possible: m.isPossible(t), Over: m.over(t.Nights),
			Request: t.Request.Pack(), Offer: t.Offer, Mailed: t.Mailed,
		}
		if t.State == waitroom.Waiting {
			want.Position = positions[t.No]
		}
		got, ok := r.Ticket(t.No, now)
		if !ok || got != want {
			return fmt.Errorf("ticket %d is %+v\nmodel %+v", t.No, got, want)
		}
		if state, position, ok := r.State(t.No); !ok || state != want.State || position != want.Position {
			return fmt.Errorf("ticket %d has state %d and position %d, model %d and %d", t.No, state, position, want.State, want.Position)
		}
		newest[t.ID] = t.No
	}
	hasForgotten := m.hasForgotten()
	for n, id := range holderIDs {
		got, ok := r.Find(id)
		mayBeLost := hasForgotten && newest[id] != 0 && !m.ticket(newest[id]).live() // a newer ticket may be forgotten
		if !ok && mayBeLost {
			continue
		}
		if ok != (newest[id] != 0) || got != newest[id] {
			return fmt.Errorf("holder %d has ticket %d, model %d", n, got, newest[id])
		}
	}
	if _, ok := r.Ticket(uint32(len(m.Tickets)+1), now); ok {
		return fmt.Errorf("ticket %d exists, but not in the model", len(m.Tickets)+1)
	}
	_, ok := r.Ticket(0, now)
	if ok {
		return fmt.Errorf("ticket 0 exists, but numbers begin with 1")
	}
	return nil
}

// compareDraw checks the draw's public data, and repeats the draw from them. Only the commitment is public until the draw has ended.
func (m *Model) compareDraw(r *waitroom.Room, _ int64) error {
	want := waitroom.DrawInfo{Commitment: sha256.Sum256(m.Seed[:])}
	var list []waitroom.DrawEntry
	var positions []uint32 // by ticket
	if m.DrawAt != 0 && m.Phase == waitroom.Opened {
		want.Done = true
		want.Seed = m.Seed
		want.Entropy = m.Entropy
		want.Entrants = uint32(len(m.Listed))
		want.Digest = m.Digest
		want.At = m.DrawAt
		for _, n := range m.Listed {
			t := m.ticket(n)
			list = append(list, waitroom.DrawEntry{ID: t.ID, Lane: t.Lane, Ordinal: t.Position})
			skipped := int(n) - 1 - len(positions) // tickets that were not in the draw have position 0
			positions = append(positions, make([]uint32, skipped)...)
			positions = append(positions, t.Position)
		}
	}

	// Small pages test paging too.
	if got := r.Draw(); got != want {
		return fmt.Errorf("its draw is\n%+v\nmodel\n%+v", got, want)
	}
	for skip := 0; skip <= len(positions); skip += 3 {
		if got, want := r.DrawnOrdinals(uint32(skip), make([]uint32, 3)), positions[skip:min(skip+3, len(positions))]; !slices.Equal(got, want) {
			return fmt.Errorf("the drawn places after ticket %d are %v, model %v", skip, got, want)
		}
	}
	var got []waitroom.DrawEntry
	for from := uint32(1); from != 0; {
		from = r.Entrants(from, 7, func(e waitroom.DrawEntry) { got = append(got, e) })
	}
	if !slices.Equal(got, list) {
		return fmt.Errorf("entrants are\n%v\nmodel\n%v", got, list)
	}
	if len(list) == 0 {
		return nil
	}

	for i := range got {
		got[i].Ordinal = 0
	}
	if digest := waitroom.Redraw(want.Seed, want.Entropy, got); digest != want.Digest || !slices.Equal(got, list) {
		return fmt.Errorf("repeating the draw from its public data gives\n%v\nnot\n%v", got, list)
	}
	return nil
}
