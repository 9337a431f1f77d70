package directory

import (
	"math"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
)

// WithdrawVersion is the cluster version with WithdrawEvent.
const WithdrawVersion = 20

// WithdrawEvent decides that a placed event never becomes active. Of this command and ActivateEvent, the first in the log wins. The
// placement stays until the event's group has deleted the event, so that any node can complete the withdrawal.
type WithdrawEvent struct {
	EventID   string
	Placement [16]byte // the event's nonce
}

var opWithdrawEvent = opcode.Define[WithdrawEvent](opcode.Op{Number: 127, Since: WithdrawVersion})

func (*WithdrawEvent) Op() *opcode.Op { return opWithdrawEvent }

// Fields encodes or decodes the command.
func (c *WithdrawEvent) Fields(f *fields.Fields) {
	fields.Blob(f, fields.Len8, &c.EventID, math.MaxUint8)
	f.Array(c.Placement[:])
}

// apply is idempotent. Errors: shard.ErrEventExists if the event is active, shard.ErrEventDeleted if it has been removed.
func (c *WithdrawEvent) apply(d *Directory, _ int64, out *shard.Result) {
	switch l := d.Listed(c.EventID); {
	case l == nil || l.Nonce != c.Placement:
		out.Err = shard.ErrEventDeleted
	case l.Active:
		out.Err = shard.ErrEventExists
	default:
		next := *l
		next.Withdrawn = true
		d.replace(&next)
	}
}
