package command

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
)

// Skip says that a command of an earlier entry is not applied, because it panics. An operator asks for it so that the halted
// replicas can go on. It is the only command of its entry, and no state machine sees it: package machine replays the log without
// the command that it names.
type Skip struct {
	Index    uint64 // of the earlier entry
	Position uint32 // of the command in that entry, from 1
	// Term is the Raft term in which the leader checked that no replica had applied the earlier entry. The Skip counts only if it is
	// logged in that same term. Otherwise another leader may have applied and acknowledged the command since the check.
	Term uint64
}

var opSkip = opcode.Define[Skip](opcode.Op{Number: 103, Since: shard.RecoveryVersion, LeaderOnly: true})

func (*Skip) Op() *opcode.Op { return opSkip }

// Fields encodes or decodes the command.
func (c *Skip) Fields(f *fields.Fields) {
	fields.Fixed64(f, &c.Index)
	fields.Fixed32(f, &c.Position)
	fields.Fixed64(f, &c.Term)
}

// Entry returns the log entry of c. stamp is the group's time, in unix ms.
func (c *Skip) Entry(stamp int64) []byte {
	return End(AppendCommand(Begin(nil), &Envelope{Cmd: c}), Head{Stamp: stamp, Count: 1})
}

// SkipIn returns the Skip in an entry that Skip.Entry has made. For any other entry it returns nil, after reading only one byte.
func SkipIn(entry []byte) *Skip {
	if len(entry) <= entryHeader || entry[entryHeader] != opSkip.Number {
		return nil
	}
	return readSkip(entry)
}

func readSkip(entry []byte) *Skip {
	var r Reader
	var b Buffer
	if r.Open(entry) != nil || r.Head.Count != 1 || !r.Next(&b) {
		return nil
	}
	c, _ := b.Cmd.(*Skip)
	return c
}
