package command

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/usherhq/usher/shard"
	_ "github.com/usherhq/usher/shard/ballast" // fewer collections
	"github.com/usherhq/usher/shard/inventory"
)

// TestNextBlockReadsWhatNextReads checks that an entry has the same commands, and the same error, whether NextBlock or
// Next reads it: also when it is truncated or has a flipped bit.
func TestNextBlockReadsWhatNextReads(t *testing.T) {
	cmds := everyCommand()[:2]
	for _, holder := range []int{1, 254, 255, 512} {
		h := shard.Hold{Event: 7, Seats: []uint32{1, 2, 3}, TTL: 1000, Holder: bytes.Repeat([]byte("h"), holder)}
		cmds = append(cmds, Envelope{Cmd: new(h)}, Envelope{Cmd: &shard.Tick{}})
		h.Lease = true
		h.Key = inventory.Key{Hash: [16]byte{1}, Print: [32]byte{2}}
		cmds = append(cmds, Envelope{Cmd: new(h)}, Envelope{Cmd: &shard.Hold{Event: 1, TTL: 5}})
	}
	for range 10 { // more claims than a block has, each with memory of its own
		cmds = append(cmds, slices.DeleteFunc(everyCommand(), func(c Envelope) bool { return !c.IsClaim() })...)
	}
	cmds = append(cmds, everyCommand()...)
	var buf []byte
	for i := range cmds {
		buf = AppendCommand(buf, &cmds[i])
	}
	read := func(buf []byte, next func(r *Reader) []Buffer) (got []byte) {
		got = make([]byte, 0, 2*len(buf))
		r := NewReader(buf, uint32(len(cmds)))
		for block := next(&r); len(block) > 0; block = next(&r) {
			for i := range block {
				got = AppendCommand(got, &block[i].Envelope)
			}
		}
		return fmt.Append(got, r.Err)
	}
	one := func(r *Reader) []Buffer {
		if c := make([]Buffer, 1); r.Next(&c[0]) {
			return c
		}
		return nil
	}
	same := func(what string, buf []byte) {
		if got, want := read(buf, (*Reader).NextBlock), read(buf, one); !bytes.Equal(got, want) {
			t.Fatalf("%s: read\n%q, want\n%q", what, got, want)
		}
	}
	same("whole", buf)
	for i := range 700 { // the first holds, of both kinds
		same(fmt.Sprint("cut off at ", i), buf[:i])
		damaged := bytes.Clone(buf)
		damaged[i] ^= 1 << (i % 8)
		same(fmt.Sprint("corrupt at ", i), damaged)
	}
}
