package boxoffice

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard/apikey"
)

func TestCallersFromSeeds(t *testing.T) {
	t.Parallel()
	reach := property.Once("has dependents", "cascade", "late attempt is stopped", "rejection is not final")
	property.Seeds(t, 6, 100, reach, func(d property.Dice) (property.Tally, error) {
		newDirectory := func() machine.Machine { return machine.New(directoryGroup, 1) }
		w := &callers{Dice: d, log: newTwins(newDirectory(), newDirectory), seen: property.Tally{}}
		if _, err := w.log.Expect(callersTime, nil, &directory.RaiseVersion{Version: directory.CreatorsVersion}); err != nil {
			return nil, err
		}
		return w.seen, property.Play(150, property.Stepper(w), w.Thaw)
	})
}

const callersTime = 1_800_000_000_000

// callers tests what the directory knows about its callers: which keys depend on which, and how the attempts of a request end.
type callers struct {
	property.Dice
	log      *twins[machine.Machine]
	keys     []*callerKey
	requests [24]callerRequest
	nonces   uint64
	seen     property.Tally
}

type callerKey struct {
	id      string
	creator *callerKey // nil: none
	revoked bool
}

type callerRequest struct {
	open    []uint64
	verdict directory.Verdict
}

func (w *callers) Actions() map[string]func() error {
	return map[string]func() error{
		"create": w.create, "create too": w.create, "revoke": w.revoke, "begin": w.begin, "begin too": w.begin, "end": w.end, "end too": w.end,
		"restart": w.Thaw,
	}
}

func (w *callers) create() error {
	key := &callerKey{id: fmt.Sprint("key_", len(w.keys))}
	c := command.Envelope{Cmd: &directory.PutKey{ID: key.id, Name: "n", Role: "admin"}}
	if at := w.Roll(len(w.keys) + 1); at < len(w.keys) && !w.keys[at].revoked {
		key.creator = w.keys[at]
		c.APIKey = apikey.Of(key.creator.id)
	}
	w.keys = append(w.keys, key)
	out, err := w.log.Apply(callersTime, c)
	return errors.Join(err, out.Err)
}

func (k *callerKey) descendsFrom(root *callerKey) bool {
	return k.creator != nil && (k.creator == root || k.creator.descendsFrom(root))
}

func (w *callers) revoke() error {
	if len(w.keys) == 0 {
		return nil
	}
	root := property.Pick(w, w.keys...)
	dependents := slices.DeleteFunc(slices.Clone(w.keys), func(k *callerKey) bool { return k.revoked || !k.descendsFrom(root) })
	end := &directory.EndAccess{Kind: directory.OfKey, ID: root.id}
	var c command.Command = end
	var want error
	switch choice := property.Pick(w, "keep", "revoke", "none"); {
	case choice == "keep":
		c = end.Plain()
	case choice == "revoke":
		end.Cascade = true
		for _, k := range dependents {
			k.revoked = true
			w.seen["cascade"]++
		}
	case len(dependents) > 0:
		want = directory.ErrHasDependents
		w.seen["has dependents"]++
	}
	root.revoked = root.revoked || want == nil
	_, err := w.log.Expect(callersTime, want, c)
	return err
}

func attemptAt(request int, nonce uint64) directory.Attempt {
	return directory.Attempt{Key: [16]byte{0: byte(request), 15: 1}, Nonce: nonce}
}

func (w *callers) begin() error {
	n := w.Roll(len(w.requests))
	r := &w.requests[n]
	w.nonces++
	if r.verdict == directory.Rejected {
		w.seen["late attempt is stopped"]++
	} else {
		r.open = append(r.open, w.nonces)
	}
	return w.expectVerdict(r.verdict, &directory.BeginAttempt{Attempt: attemptAt(n, w.nonces), Caller: 1})
}

// end lets the oldest attempt of a request succeed, be rejected, or fail in a way that a retry may overcome.
func (w *callers) end() error {
	n := w.Roll(len(w.requests))
	r := &w.requests[n]
	if len(r.open) == 0 {
		return nil
	}
	c := &directory.EndAttempt{Attempt: attemptAt(n, r.open[0])}
	r.open = r.open[1:]
	switch property.Pick(w, "success", "rejection", "rejection", "failure") {
	case "success":
		c.Applied = true
		r.verdict = directory.Applied
	case "rejection":
		c.Reason = []byte("no")
		if r.verdict == directory.Applied || len(r.open) > 0 {
			w.seen["rejection is not final"]++
		} else {
			r.verdict = directory.Rejected
		}
	}
	return w.expectVerdict(r.verdict, c)
}

func (w *callers) expectVerdict(want directory.Verdict, c command.Command) error {
	out, err := w.log.Expect(callersTime, nil, c)
	if got := directory.Verdict(out.Count); err == nil && got != want {
		return fmt.Errorf("%T%+v has the verdict %d, and the model says %d", c, c, got, want)
	}
	return err
}

func (w *callers) Verify() error {
	d := w.log.First.(*machine.Directory).Dir
	for _, k := range w.keys {
		if revoked := d.Key(k.id).Revoked != 0; revoked != k.revoked {
			return fmt.Errorf("%s is revoked: %v", k.id, revoked)
		}
	}
	return w.log.Check()
}

func (w *callers) Thaw() error { return w.log.Restart() }
