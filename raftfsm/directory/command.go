package directory

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/opcode"
)

// Command is a command that only the directory applies. Package opcode says how to write one.
type Command interface {
	opcode.Command
	// apply changes d at the log time now, in unix ms. out arrives with only Now set.
	apply(d *Directory, now int64, out *shard.Result)
}

// Applies reports whether the directory can apply c: its own commands, and four that shard groups apply too.
func Applies(c opcode.Command) bool {
	switch c.(type) {
	case Command, *shard.ChartChunk, *shard.Tick, *shard.Checksum, *group.Filler:
		return true
	}
	return false
}

// Apply applies a command at the time now, and writes the result to out. It returns false unless Applies(c).
func (d *Directory) Apply(now int64, c opcode.Command, out *shard.Result) bool {
	out.Reset(now)
	switch c := c.(type) {
	case Command:
		c.apply(d, now, out)
	case *shard.ChartChunk:
		out.Err = d.charts.Put(c)
	}
	return Applies(c)
}
