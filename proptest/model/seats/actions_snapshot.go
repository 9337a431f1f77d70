package seats

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
)

// These actions of a Run test snapshots and restores from a backup. A restore loses all later changes and begins a new "era". A fencing
// token, the number that rises with each grant, must never be given twice, even if the restore has lost the hold that had it.
//
// A hold's token is its number plus the base of its era, so a restore must raise the base. It also gives each event a new epoch, the id
// under which its versions count. x.state is the real state machine, and x.m is its model. x.highest is nil in runs that must not restore
// a backup.

// backup is the state at one moment. Later changes may be lost.
type backup struct {
	bytes []byte
	m     *Model
	now   int64
}

// tokensGiven records the highest fencing token ever given for each event id, including tokens that a restore has lost.
type tokensGiven struct {
	highest map[string]uint64
	floor   map[string]uint64 // a copy of highest, taken at the last restore
}

const (
	// Restores derive their fencing tokens from the time, in slots of slotLength ms since slot0. Each restore needs a slot of its own.
	slotLength = 20 * 60 * 1000
	slot0      = int64(1_767_225_600_000) // 2026-01-01
)

// restore either makes a backup, or returns to the last one and begins a new era.
func (x *Run) restore() error {
	if x.highest == nil {
		return nil
	}
	if x.saved == nil || x.Roll(5) > 0 {
		b, err := property.Snapshot(x.state.Freeze())
		x.saved = &backup{b, x.m.clone(), x.now}
		return err
	}

	// Restore the state machine, in a time slot that no other restore uses.
	x.restores++
	seed := [32]byte{9}
	binary.LittleEndian.PutUint64(seed[1:], uint64(x.restores))
	at := slot0 + int64(1<<20+x.restores)*slotLength // so late that its base exceeds any base that an event is created with
	epochs := x.epochs()
	s, err := load(x.saved.bytes)
	if err == nil {
		err = s.BeginEra(seed, at)
	}
	if err != nil {
		return err
	}

	// Take the model back too, and check that every event has a new epoch.
	x.m = x.saved.m.clone()
	x.state = s
	x.now = x.saved.now
	for _, e := range x.m.Events {
		e.restored(at)
	}
	for epoch, id := range x.epochs() {
		if _, old := epochs[epoch]; old {
			return fmt.Errorf("a restore must give every event a new epoch, but event %s has an old one", id)
		}
	}
	x.raiseFloor()

	// The feed of bookings, which webhooks read, has an era id too. newEra checks that this id is new.
	return x.newEra()
}

// epochs maps the epoch of each event to the event's id.
func (x *Run) epochs() map[[16]byte]string {
	all := make(map[[16]byte]string)
	s := x.state
	for no := range uint32(s.Events()) {
		all[s.Event(no).Epoch()] = s.Event(no).ID()
	}
	return all
}

// restored begins a new era in the model of an event. The era's tokens are higher than the tokens of all earlier holds, including lost
// ones, and higher than the tokens of earlier restores of the same backup.
func (e *ModelEvent) restored(at int64) {
	// The upper 32 bits of a base count slots of time. The new base is at least one slot above the present one.
	base := max(e.base()+1<<32, uint64((at-slot0)/slotLength)<<32)
	e.Eras = append(e.Eras[:len(e.Eras):len(e.Eras)], ModelEra{len(e.Holds), base})
}

// raiseFloor runs after a restore. It notes the highest token that each event has ever given, which all later tokens must exceed. It skips
// events that were created after the backup, and so no longer exist. Whoever creates such an event again is responsible for choosing a high
// enough first token.
func (x *Run) raiseFloor() {
	x.floor = make(map[string]uint64)
	for _, e := range x.m.Events {
		if top, ok := x.highest[e.Create.ID]; ok {
			x.floor[e.Create.ID] = top
		}
	}
}

// holds returns the number of holds ever made.
func (m *Model) holds() (n int) {
	for _, e := range m.Events {
		n += len(e.Holds)
	}
	return n
}

// checkTokens checks that every new grant has a higher token than all grants before the last restore. A claim with a Txn is exempt. It
// prepares a multi-event hold (a bundle), and if it is repeated, it returns holds that may date from before the restore.
func (x *Run) checkTokens(op Op, out *shard.Result) error {
	if out.Err != nil || out.Replayed || x.highest == nil {
		return nil
	}
	switch c := op.(type) {
	case *shard.Hold:
		return x.checkToken(out.Event, out.Token)
	case *shard.Settle: // a late payment may grant the seats again, as a new hold
		if x.m.holds() > x.holdsBefore {
			e := x.m.Events[out.Event]
			return x.checkToken(out.Event, e.token(uint32(len(e.Holds))))
		}
	case *shard.Claim:
		for _, g := range out.Granted {
			if err := x.checkToken(g.Event, g.Token); err != nil && c.Txn == (shard.Txn{}) {
				return err // a bundle's token may have been given before the restore
			}
		}
	}
	return nil
}

// checkToken records a new hold's token, and checks that it is above all tokens from before the last restore.
func (x *Run) checkToken(event uint32, token uint64) error {
	id := x.m.Events[event].Create.ID
	x.highest[id] = max(x.highest[id], token)
	if token <= x.floor[id] {
		return fmt.Errorf("event %s: a new hold has fencing token %d, which is not higher than those before the last restore (up to %d)", id, token, x.floor[id])
	}
	return nil
}

// reload restores a snapshot, and checks that the digest and the bytes stay the same.
func (x *Run) reload() error {
	digest := x.state.Digest()
	before, err := property.Snapshot(x.state.Freeze())
	if err != nil {
		return err
	}
	x.state, err = load(before)
	if err != nil {
		return err
	}
	if got := x.state.Digest(); got != digest {
		return fmt.Errorf("a restored snapshot must have the digest %016x, but has %016x", digest, got)
	}
	after, err := property.Snapshot(x.state.Freeze())
	if err == nil && !bytes.Equal(before, after) {
		err = errors.New("a restored state must write the snapshot that it was read from, but its bytes differ")
	}
	return err
}

// freeze captures the state twice. Keep writes one copy now, and Thaw later checks that the other copy still gives the same bytes.
func (x *Run) freeze() error { return x.Keep(x.state.Freeze(), x.state.Freeze()) }

// load returns the state machine that a snapshot holds.
func load(snapshot []byte) (*shard.State, error) {
	return shard.Restore(bytes.NewReader(snapshot), nil, 0)
}
