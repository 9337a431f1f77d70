package boxoffice

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
)

// MailPauseVersion is the cluster version with PauseMail and NoteMail.Reissues.
const MailPauseVersion = 19

// MailPauseLimit is the time in ms after which a pause ends by itself, since its caller may have crashed.
const MailPauseLimit = 60_000

// PauseMail begins or ends a pause of some mail. A call that takes several commands pauses the mail that would show it half done. The
// pause is in the log because another node may send that mail. It is idempotent.
type PauseMail struct {
	Call    uint64 // random, so that overlapping calls each end their own pause
	Subject uint64 // whose mail waits; only the engine interprets it
	End     bool
}

var opPauseMail = opcode.Define[PauseMail](opcode.Op{Number: 143, Since: MailPauseVersion, Office: true})

func (*PauseMail) Op() *opcode.Op { return opPauseMail }

// Fields implements [fields.Value].
func (c *PauseMail) Fields(f *fields.Fields) {
	f.U64(&c.Call)
	f.U64(&c.Subject)
	f.Bool(&c.End)
}

func (c *PauseMail) apply(o *Office, now int64, _ *shard.Result) {
	for _, n := range o.pauses.open[c.Subject] {
		pause := *o.pauses.get(n)
		if pause.Call != c.Call {
			continue
		}
		if c.End {
			pause.End = true
			o.pauses.put(o.gen, n, pause)
		}
		return
	}
	if !c.End {
		o.pauses.add(o.gen, mailPause{PauseMail: *c, At: now})
	}
}

// MailPausedSince returns when the oldest pause of a subject that lasts at now began, in unix ms. Read-only.
func (o *Office) MailPausedSince(subject uint64, now int64) (since int64, paused bool) {
	for _, n := range o.pauses.open[subject] {
		if pause := o.pauses.get(n); now < pause.keptUntil() {
			return pause.At, true
		}
	}
	return 0, false
}

type mailPause struct {
	PauseMail
	At int64
}

func (r *mailPause) Fields(f *fields.Fields) {
	r.PauseMail.Fields(f)
	f.I64(&r.At)
}

func (r *mailPause) keptUntil() int64 { return r.At + MailPauseLimit }

type mailPauses struct {
	ledger[mailPause]
	open map[uint64][]uint32 // by subject, the pauses that no command has ended; ascending
}

func (p *mailPauses) init() {
	p.open = make(map[uint64][]uint32)
	unindex := func(n uint32, r *mailPause) { removeFrom(p.open, r.Subject, n) }
	index := func(n uint32, r *mailPause) {
		if r.End {
			unindex(n, r)
		} else {
			addTo(p.open, r.Subject, n)
		}
	}
	p.ledger = newLedger(frameMailPauses, index, unindex)
}
