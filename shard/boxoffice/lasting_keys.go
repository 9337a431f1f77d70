package boxoffice

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
)

// lastingKey is the idempotency key of a command that must not be applied twice, however late it is retried. See
// shard.State.OnceForever.
type lastingKey struct {
	Key     inventory.Key
	Booking uint32 // Result.Number; 0 if the command is not about a booking
	Count   uint32 // Result.Count. With a Booking, it is the move that the command has begun, and 0 once that is done
}

func (r *lastingKey) Fields(f *fields.Fields) {
	key(f, &r.Key)
	f.U32(&r.Booking)
	f.U32(&r.Count)
}

func (r *lastingKey) keptUntil() int64 { return never }

func (r *lastingKey) unfinishedMove() uint32 {
	if r.Booking == 0 {
		return 0
	}
	return r.Count
}

type lastingKeys struct {
	ledger[lastingKey]
	byHash map[[16]byte]uint32
	byMove map[uint32]uint32 // only the moves that are not done
}

func (k *lastingKeys) init() {
	k.ledger = newLedger(frameLastingKeys, func(n uint32, r *lastingKey) {
		if k.byHash == nil {
			k.byHash = make(map[[16]byte]uint32)
			k.byMove = make(map[uint32]uint32)
		}
		k.byHash[r.Key.Hash] = n
		if move := r.unfinishedMove(); move != 0 {
			k.byMove[move] = n
		}
	}, nil)
}

// KeepKey stores the result in out under a caller's key, for as long as the event exists. It implements shard.Office.
func (o *Office) KeepKey(event uint32, key *inventory.Key, out *shard.Result) {
	// The engine makes up a key without a fingerprint for a request that has none. No caller can send it again.
	isMadeUp := [16]byte(key.Print[:]) == [16]byte{}
	if key.IsZero() || isMadeUp || o.seats.Version() < shard.LastingKeysVersion {
		return
	}
	o.write(event).keys.add(o.gen, lastingKey{Key: *key, Booking: out.Number, Count: out.Count})
}

// RecallKey writes the result of the command with a key to out, if KeepKey or the history of adjustments has it. The event must
// exist. It implements shard.Office. Read-only.
func (o *Office) RecallKey(event uint32, key *inventory.Key, out *shard.Result) bool {
	f := o.read(event)
	earlier := f.keys.get(f.keys.byHash[key.Hash])
	if adjustment := f.adjustments.withKey(key); adjustment != nil {
		earlier = &lastingKey{Key: adjustment.Key}
	}
	if earlier == nil {
		return false
	}

	out.Event = event
	out.Version = o.seats.Event(event).Version()
	switch move := earlier.unfinishedMove(); {
	case !earlier.Key.SameRequest(key):
		out.Err = inventory.ErrIdempotencyMismatch
	case move != 0 && o.moves.get(move) == nil: // the move has failed, and the reason is forgotten
		out.Err = inventory.ErrHoldExpired
	default:
		out.Number = earlier.Booking
		out.Count = earlier.Count
		out.Replayed = true
	}
	return true
}

// noteMoveDone lets a retry succeed after move n is forgotten.
func (o *Office) noteMoveDone(event, n uint32) {
	keys := &o.write(event).keys
	at := keys.byMove[n]
	if at == 0 {
		return
	}
	record := *keys.get(at)
	record.Count = 0
	keys.put(o.gen, at, record)
	delete(keys.byMove, n)
}
