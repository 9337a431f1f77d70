package boxoffice

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// rushTTL is how long a hold lasts, in ms. No run takes as long.
const rushTTL = 3_600_000

func (r *Rush) Actions() map[string]func() error {
	return map[string]func() error{
		"create": r.createNight, "rename": r.renameNight, "end": r.endNight,
		"plan": r.planChange, "plan too": r.planChange, "send": r.sendChange, "send too": r.sendChange,
		"claim": r.claim, "claim too": r.claim, "use a hold": r.useHold, "time passes": r.advanceTime, "restart": r.Restart,
	}
}

func (r *Rush) anyNight() *rushNight { return property.Pick(r.Dice, r.liveNights()...) }

func (r *Rush) advanceTime() error {
	r.now += int64(r.Roll(2000))
	return nil
}

func (r *Rush) createNight() error {
	if len(r.nights) == rushNights {
		return nil
	}
	n := &rushNight{no: uint32(len(r.nights)), version: 1, title: fmt.Sprint("night ", len(r.nights))}
	if property.OneIn(r.Dice, 2) {
		n.onsale = r.now + int64(r.Roll(8000))
	}
	r.nights = append(r.nights, n)
	_, err := r.Expect(r.now, nil, &shard.CreateEvent{
		ID: n.id(), Chart: r.chart, Plan: r.plan, Epoch: [16]byte{1}, Secret: [32]byte{1}, Meta: n.meta(""), OnsaleAt: n.onsale,
	})
	return err
}

func (n *rushNight) id() string { return fmt.Sprintf("arena:2030-06-%02d", n.no+1) }

// renameNight changes a night's title, which shifts the room's text within the settings. Sometimes it switches Rules.Gated
// instead, which must be rejected because the command brings no room.
func (r *Rush) renameNight() error {
	n := r.anyNight()
	c := &boxoffice.ChangeEvent{Event: n.no, OnsaleAt: n.onsale, Rules: n.rules}
	var want error
	switch {
	case n.cancelled:
		want = boxoffice.ErrEventCancelled
	case property.OneIn(r.Dice, 4):
		c.Rules.Gated = !c.Rules.Gated
		want = inventory.ErrBadRequest
	default:
		n.title += "!"
		n.version++
	}
	c.Meta = n.meta(n.roomText)
	_, err := r.Expect(r.now, want, c)
	return err
}

// endNight cancels or deletes a night. It spares the first, so that the chart stays in use for new nights.
func (r *Rush) endNight() error {
	n := r.anyNight()
	if n.no == 0 || n.cancelled || property.OneIn(r.Dice, 2) {
		return nil
	}
	r.holds = slices.DeleteFunc(r.holds, func(h *rushHold) bool { return h.cmd.Event == n.no })
	if n.booked || property.OneIn(r.Dice, 2) {
		n.cancelled = true
		_, err := r.Expect(r.now, nil, &boxoffice.CancelEvent{Event: n.no, Reason: "storm"})
		return err
	}
	n.deleted = true

	// A room ends with its last night. Otherwise, if it is not open yet, it opens with the earliest remaining sale.
	switch starts := r.salesOf(n.room); {
	case n.room == nil:
	case len(starts) == 0:
		delete(r.rooms, n.room.id)
	case r.now < n.room.config.OpensAt:
		n.room.config.OpensAt = slices.Min(starts)
	}
	_, err := r.Expect(r.now, nil, &boxoffice.DeleteEvent{ID: n.id(), Placement: [16]byte{1}})
	return err
}

// planChange builds a command from the present state, as a node would, for sendChange to apply later. A few commands are invalid
// from the start.
func (r *Rush) planChange() error {
	n := r.anyNight()
	open := r.randomRoom()
	room := &boxoffice.RoomChange{Text: fmt.Append(nil, ", room ", r.Roll(200))}
	if n.room != nil {
		open.ID = n.room.id
	}
	room.Open = open.Pack()

	// Name the nights that share the room, some that have none, and rarely any night at all.
	rules := inventory.Rules{Gated: true, PerHolder: uint32(2 + r.Roll(3))}
	for _, other := range r.liveNights() {
		shares := other.room != nil && other.room.id == open.ID
		isAdded := other.room == nil && property.OneIn(r.Dice, 3)
		getsRoom := shares || isAdded
		belongs := other != n && getsRoom
		if belongs || property.OneIn(r.Dice, 40) {
			room.Others = append(room.Others, boxoffice.RoomEvent{
				Event: other.no, IfVersion: other.version, PerHolder: rules.PerHolder,
				From: uint32(len(other.title)), To: uint32(len(other.title) + len(other.roomText)),
			})
		}
	}
	r.changes = append(r.changes, &plannedChange{cmd: boxoffice.ChangeEvent{
		Event: n.no, IfVersion: n.version, Meta: n.meta(string(room.Text)), OnsaleAt: n.onsale, Rules: rules, Key: r.NewKey(), Room: room,
	}})
	return nil
}

func (r *Rush) randomRoom() waitroom.OpenRoom {
	config := waitroom.Config{
		MaxActive: uint32(r.Roll(20)), NewPerMinute: 6000, FirstUse: 60_000, Session: int64(1+r.Roll(9)) * 60_000,
		Auto: property.OneIn(r.Dice, 2), PerHolder: uint32(r.Roll(3)), Guarantee: property.OneIn(r.Dice, 8),
	}
	return waitroom.OpenRoom{ID: property.Pick(r.Dice, "series/a", "series/b"), Config: config, Secret: [32]byte{7}, Epoch: [16]byte{1}}
}

func (r *Rush) sendChange() error {
	if len(r.changes) == 0 {
		return nil
	}
	planned := property.Pick(r.Dice, r.changes[max(0, len(r.changes)-3):]...)
	n := r.nights[planned.cmd.Event]
	why, want := r.predict(&planned.cmd)
	switch {
	case n.deleted:
		want = shard.ErrUnknownEvent
	case planned.version != 0: // a retry must return the same result
		r.Seen["change retried"]++
		want = nil
	case want != nil:
		r.Seen[why]++
	default:
		r.noteChange(&planned.cmd)
		planned.version = n.version
	}
	out, err := r.Expect(r.now, want, &planned.cmd)
	if err == nil && want == nil && out.Count != planned.version {
		return fmt.Errorf("a change returns version %d of the settings, and the model says %d", out.Count, planned.version)
	}
	return err
}

// claim asks for a free seat without an admission, which must fail if the night has a room. Keys rises with each claim, and so
// gives it a seat of its own.
func (r *Rush) claim() error {
	n := r.anyNight()
	if n.cancelled || r.now < n.onsale || r.Keys >= rushSeats {
		return nil
	}
	c := shard.Hold{Event: n.no, Seats: []uint32{r.Keys}, TTL: rushTTL, Holder: fmt.Append(nil, "fan ", r.Keys)}
	c.Key = r.NewKey()
	if n.room != nil {
		_, err := r.Expect(r.now, inventory.ErrAdmissionRequired, &c)
		return err
	}
	out, err := r.Expect(r.now, nil, &c)
	r.holds = append(r.holds, &rushHold{cmd: c, number: out.Number})
	return err
}

// useHold retries a claim, and then extends and books its hold. None of that needs an admission.
func (r *Rush) useHold() error {
	if len(r.holds) == 0 {
		return nil
	}
	h := property.Pick(r.Dice, r.holds...)
	n := r.nights[h.cmd.Event]
	out, err := r.Expect(r.now, nil, &h.cmd)
	if err == nil && out.Number != h.number {
		return fmt.Errorf("a claim has got hold %d, and its retry gets %d", h.number, out.Number)
	}
	if err != nil || h.booked {
		return err
	}
	if _, err := r.Expect(r.now, nil, &shard.Extend{Event: n.no, Hold: h.number, TTL: rushTTL}); err != nil {
		return err
	}
	h.booked = true
	n.booked = true
	if n.room != nil {
		r.Seen["hold from before the room is booked"]++
	}
	_, err = r.Expect(r.now, nil, &shard.Book{Event: n.no, Hold: h.number})
	return err
}
