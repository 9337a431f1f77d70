package boxoffice

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// MaxCommand limits a command's fields, in bytes. Longer lists are sent in several commands.
const MaxCommand = 96 << 10

// Command is a command of the box office. Package opcode says how to write one; its Op has Office set.
type Command interface {
	opcode.Command
	// apply runs at the log time now, in unix ms. Only Now is set in out.
	apply(o *Office, now int64, out *shard.Result)
}

// Apply applies a command, and writes the result to out.
func (o *Office) Apply(now int64, c Command, out *shard.Result) {
	out.Reset(now)
	c.apply(o, now, out)
}

func key(f *fields.Fields, k *inventory.Key) {
	f.Raw(k.Hash[:])
	f.Raw(k.Print[:])
}
