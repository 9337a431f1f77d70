package command

import (
	"fmt"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Buffer is an Envelope with built-in memory for the most frequent commands. Cmd may point into the Buffer, so copy only the
// Envelope, never the Buffer.
type Buffer struct {
	// encoded is set by Prepare, except for a quickHold. AppendTo always reads it, so it comes first, to share a cache line with
	// the Envelope.
	encoded []byte
	Envelope
	hold    shard.Hold
	release shard.Release
}

// SetHold makes the buffer's hold its command, and returns it. The caller must set all fields.
func (b *Buffer) SetHold() *shard.Hold {
	b.Cmd = &b.hold
	return &b.hold
}

// SetRelease makes a copy of c the command.
func (b *Buffer) SetRelease(c shard.Release) {
	b.Cmd = &b.release
	b.release = c
}

// Prefetch loads the buffer's hold into the CPU's cache. The result only keeps the compiler from dropping the reads.
func (b *Buffer) Prefetch() int {
	return len(b.encoded) + int(b.hold.Event) + len(b.hold.Holder) + int(b.hold.Key.Hash[15])
}

// Clear removes the command, and all references to its memory.
func (b *Buffer) Clear() {
	b.Envelope = Envelope{}
	b.hold.Seats = nil
	b.hold.Holder = nil
	b.encoded = b.encoded[:0]
	if cap(b.encoded) > encodedKept {
		b.encoded = nil
	}
}

const encodedKept = 512

// Prepare reports whether the command may be proposed, as Encode does. It encodes on the caller's goroutine, so that the
// goroutine that builds entries only has to copy. A quickHold is only validated, because it is as quick to encode as to copy.
func (b *Buffer) Prepare() bool {
	b.encoded = b.encoded[:0]
	if h := quickHold(&b.Envelope); h != nil {
		return holdFits(h) && prefixesFit(&b.Envelope)
	}
	enc := encoders.Get().(*encoder)
	defer encoders.Put(enc)
	buf, ok := enc.encode(enc.scratch[:0], &b.Envelope) // a long command then takes one allocation
	if ok {
		enc.scratch = buf
		b.encoded = append(b.encoded, buf...)
	}
	return ok
}

// ErrTooLarge refuses a command whose lists are each within their limits, but too long together.
var ErrTooLarge = fmt.Errorf("%w: the command is too large for the log", inventory.ErrBadRequest)

// Unfit returns the result of a command that Prepare has refused.
func (b *Buffer) Unfit(now int64) Result {
	if len(AppendCommand(nil, &b.Envelope)) > maxTerms { // the lowest limit of a command's size
		return Refusal(now, ErrTooLarge)
	}
	return Refusal(now, inventory.ErrBadRequest)
}

// AppendTo appends the command to buf. Prepare must have accepted it, and it must not have changed since.
func (b *Buffer) AppendTo(buf []byte) []byte {
	if len(b.encoded) == 0 {
		return AppendCommand(buf, &b.Envelope)
	}
	return append(buf, b.encoded...)
}
