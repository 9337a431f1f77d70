package group

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
)

// Filler is a command that changes nothing, and only adds an entry to the log. A node that purges personal data from its log
// needs newer entries without such data to keep. Any node may propose a Filler, unlike shard.Tick, which only a leader may. The
// directory applies it too.
type Filler struct{}

var opFiller = opcode.Define[Filler](opcode.Op{Number: 106, Since: shard.RecoveryVersion})

func (*Filler) Op() *opcode.Op { return opFiller }

// Fields encodes nothing, because the command has no fields.
func (*Filler) Fields(*fields.Fields) {}
