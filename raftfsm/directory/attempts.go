package directory

import (
	"bytes"
	"math"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
)

// An attempt of a request commits BeginAttempt before it changes anything, and EndAttempt once it knows its outcome. A rejection is
// stored only if no other attempt is open or has taken effect, and it stops every attempt that begins later. So a stored rejection
// holds for all attempts, wherever their commands would have gone.

// Verdict is the Count of the result of BeginAttempt and EndAttempt. It is about all attempts of the request.
type Verdict uint32

// The verdicts. The last two come only from BeginAttempt.
const (
	Undecided    Verdict = iota // an attempt may have taken effect, or may still do so
	Rejected                    // no attempt has taken effect or will: see Directory.Rejection
	Applied                     // an attempt has taken effect
	Superseded                  // as Applied, and a later request has replaced the effect
	EventDeleted                // as Applied, and the event has been deleted since
)

// Attempt identifies one attempt of a request.
type Attempt struct {
	Key     [16]byte // as in Request
	Nonce   uint64
	EventID string // the event that the request changes; empty: none
}

func (a *Attempt) list(f *fields.Fields) {
	f.Array(a.Key[:])
	fields.Fixed64(f, &a.Nonce)
	fields.Blob(f, fields.Len8, &a.EventID, math.MaxUint8)
}

// placement returns the nonce of the event that has the attempt's id now, or zero.
func (a *Attempt) placement(d *Directory) (nonce [16]byte) {
	if event := d.Listed(a.EventID); event != nil {
		return event.Nonce
	}
	return nonce
}

// BeginAttempt announces an attempt. It may go on if the verdict is Undecided or Applied.
type BeginAttempt struct {
	Attempt
	Caller uint64 // as in Request
}

var opBeginAttempt = opcode.Define[BeginAttempt](opcode.Op{Number: 186, Since: shard.FinalRejectionsVersion})

func (*BeginAttempt) Op() *opcode.Op { return opBeginAttempt }

func (c *BeginAttempt) Fields(f *fields.Fields) {
	c.list(f)
	fields.Fixed64(f, &c.Caller)
}

// apply is idempotent.
func (c *BeginAttempt) apply(d *Directory, now int64, out *shard.Result) {
	d.requests.forgetOld(now)
	known := d.requests.get(c.Key)
	verdict := Undecided
	switch {
	case known == nil:
		c.openFirst(&d.requests, now)
	case len(known.Reason) > 0:
		verdict = Rejected
	case known.Superseded:
		verdict = Superseded
	case known.Placement != [16]byte{} && known.Placement != c.placement(d):
		verdict = EventDeleted
	case known.Applied:
		verdict = Applied
	case !slices.Contains(known.Open, c.Nonce):
		c.openAnother(&d.requests, now, *known)
	}
	out.Count = uint32(verdict)
}

// openFirst lets the attempt go on even if there is no room for it. The caller's rejections are then not final until that attempt
// has been forgotten.
func (c *BeginAttempt) openFirst(t *requests, now int64) {
	overflow := overflowKey(c.Caller)
	if !t.hasRoom(c.Caller) {
		t.put(now, Request{Key: overflow, Caller: c.Caller})
		return
	}
	t.put(now, Request{Key: c.Key, Caller: c.Caller, Open: []uint64{c.Nonce}, Uncertain: t.get(overflow) != nil})
}

func (c *BeginAttempt) openAnother(t *requests, now int64, r Request) {
	if len(r.Open) < maxOpenAttempts {
		r.Open = append(slices.Clip(r.Open), c.Nonce)
	} else {
		r.Uncertain = true
	}
	t.put(now, r)
}

// EndAttempt reports that an attempt has taken effect, or that it has not and never will. An attempt whose outcome is unknown stays
// open.
type EndAttempt struct {
	Attempt
	Applied bool
	Reason  []byte // the rejection to store; empty after a success, or after a failure that a retry may overcome
	// Subject, if not 0, names a value that the request has replaced, such as a venue's origins. The request that set it before is
	// then superseded: a late attempt of it would undo this one.
	Subject uint64
}

var opEndAttempt = opcode.Define[EndAttempt](opcode.Op{Number: 187, Since: shard.FinalRejectionsVersion})

func (*EndAttempt) Op() *opcode.Op { return opEndAttempt }

func (c *EndAttempt) Fields(f *fields.Fields) {
	c.list(f)
	f.Flags(&c.Applied)
	fields.Blob(f, fields.Len16, &c.Reason, shard.MaxRejection)
	fields.Fixed64(f, &c.Subject)
}

// apply is idempotent.
func (c *EndAttempt) apply(d *Directory, now int64, out *shard.Result) {
	known := d.requests.get(c.Key)
	verdict := Undecided
	switch {
	case known != nil && len(known.Reason) > 0:
		verdict = Rejected
	case known != nil && known.Applied:
		verdict = Applied
	case c.Applied:
		c.noteEffect(d, now, known)
		verdict = Applied
	case known != nil:
		verdict = c.closeWithoutEffect(&d.requests, now, *known)
	}
	out.Count = uint32(verdict)
}

// noteEffect accepts a nil record, for an attempt that has found no room.
func (c *EndAttempt) noteEffect(d *Directory, now int64, known *Request) {
	if key, ok := d.requests.latest[c.Subject]; ok {
		earlier := *d.requests.get(key)
		earlier.Superseded = true
		d.requests.put(now, earlier)
	}
	if known != nil {
		d.requests.put(now, Request{Key: c.Key, Caller: known.Caller, Applied: true, Subject: c.Subject, Placement: c.placement(d)})
	}
}

func (c *EndAttempt) closeWithoutEffect(t *requests, now int64, r Request) Verdict {
	r.Open = slices.DeleteFunc(slices.Clone(r.Open), func(nonce uint64) bool { return nonce == c.Nonce })
	isFinal := len(c.Reason) > 0 && len(r.Open) == 0 && !r.Uncertain
	if !isFinal {
		t.put(now, r)
		return Undecided
	}
	r.Reason = bytes.Clone(c.Reason)
	t.put(now, r)
	return Rejected
}
