package seats

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
)

// A restore from a backup begins a new era. A hold's fencing token is its number plus the base of its era, so a restore must
// raise the base: no token may be given twice, even if the hold that had it was lost.

type backup struct {
	bytes []byte
	m     *Model
	now   int64
}

// tokensGiven records the highest fencing token ever given for each event id, including tokens that a restore has lost. highest
// is nil in runs that must not restore a backup.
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

	// Take the model back too.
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

	return x.newEra()
}

func (x *Run) epochs() map[[16]byte]string {
	all := make(map[[16]byte]string)
	s := x.state
	for no := range uint32(s.Events()) {
		all[s.Event(no).Epoch()] = s.Event(no).ID()
	}
	return all
}

// restored begins a new era, whose tokens exceed those of lost holds and of earlier restores of the same backup.
func (e *ModelEvent) restored(at int64) {
	// The upper 32 bits of a base count slots of time.
	base := max(e.base()+1<<32, uint64((at-slot0)/slotLength)<<32)
	e.Eras = append(e.Eras[:len(e.Eras):len(e.Eras)], ModelEra{len(e.Holds), base})
}

// raiseFloor sets the token that each event must exceed after a restore. It skips events created after the backup: whoever
// creates one again must choose a high enough first token.
func (x *Run) raiseFloor() {
	x.floor = make(map[string]uint64)
	for _, e := range x.m.Events {
		if top, ok := x.highest[e.Create.ID]; ok {
			x.floor[e.Create.ID] = top
		}
	}
}

func (m *Model) holds() (n int) {
	for _, e := range m.Events {
		n += len(e.Holds)
	}
	return n
}

// checkTokens checks that every new grant has a higher token than all grants before the last restore. A claim that prepares a
// bundle is exempt, because its retry returns holds that may date from before the restore.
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
				return err
			}
		}
	}
	return nil
}

func (x *Run) checkToken(event uint32, token uint64) error {
	id := x.m.Events[event].Create.ID
	x.highest[id] = max(x.highest[id], token)
	if token <= x.floor[id] {
		return fmt.Errorf("event %s: a new hold has fencing token %d, which is not higher than those before the last restore (up to %d)", id, token, x.floor[id])
	}
	return nil
}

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

// freeze captures the state twice: one copy is written now, and Thaw later expects the same bytes from the other.
func (x *Run) freeze() error { return x.Keep(x.state.Freeze(), x.state.Freeze()) }

func load(snapshot []byte) (*shard.State, error) {
	return shard.Restore(bytes.NewReader(snapshot), nil, 0)
}
