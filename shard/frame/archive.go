package frame

import (
	"bytes"
	"fmt"
)

// Archive stores ended events and pages of old bookings outside of memory, as compressed blocks. The data is usually a sequence
// of frames, so that it can be copied into a snapshot. The methods may run concurrently.
type Archive interface {
	// Store compresses and stores a copy of data.
	Store(data []byte) (Stored, error)
	// Adopt stores a copy of what Stored.Block has returned, in any process. It does not decompress the block.
	Adopt(block []byte) (Stored, error)
	// InMemory returns an archive that keeps its blocks in memory, and so never fails.
	InMemory() Archive
	// ForgetParsed frees the values that Stored.Parsed has cached.
	ForgetParsed()
}

// Stored is a handle to data in an Archive. It can be read for as long as it is referenced.
type Stored interface {
	// Load returns the data.
	Load() ([]byte, error)
	// Block returns the data as it is stored, compressed. The caller must not write to it.
	Block() ([]byte, error)
	// Parsed returns what parse makes of the data. The value may be cached, and shared between callers.
	Parsed(parse func(data []byte) (any, error)) (any, error)
	// Pin parses the data, and caches the value for all calls of Parsed until release is called. These calls report any error.
	Pin(parse func(data []byte) (any, error)) (release func())
}

// Load calls from.Load, and panics with an *ArchiveError if that fails. owner names the event or room in the message.
func Load(from Stored, owner string) []byte {
	data, err := from.Load()
	Must(err, owner)
	return data
}

// Parsed calls from.Parsed, and panics on an error as Load does.
func Parsed[T any](from Stored, owner string, parse func(data []byte) (T, error)) T {
	v, err := from.Parsed(func(data []byte) (any, error) { return parse(data) })
	Must(err, owner)
	return v.(T)
}

// Must panics with an *ArchiveError unless err is nil.
func Must(err error, owner string) {
	if err != nil {
		panic(&ArchiveError{fmt.Errorf("%s: %w", owner, err)})
	}
}

// Linked is implemented by parsed values. IsLinked is true for an event with multi-event bookings. Reading one needs all its
// events, so a cache must have room for them.
type Linked interface{ IsLinked() bool }

// A Loader parses archived data, and keeps the result in memory until release is called. It is created under the state machine's
// lock but called without it, so that the reads and commands that follow need not parse under the lock.
type Loader func() (release func())

// NewLoader returns the Loader for a later call of Parsed with the same arguments.
func NewLoader[T any](from Stored, parse func(data []byte) (T, error)) Loader {
	return func() func() { return from.Pin(func(data []byte) (any, error) { return parse(data) }) }
}

// Encode returns the frames that writeFrames writes. It appends an empty frame of the kind end, because a reader finds the end of
// a section only by reading the next frame. It panics with an *ArchiveError if writeFrames could not read a block.
func Encode(end Kind, writeFrames func(*Writer)) []byte {
	var data bytes.Buffer
	f := NewWriter(&data)
	writeFrames(f)
	f.Begin(end)
	f.End()
	if f.Err != nil {
		panic(f.Err)
	}
	return data.Bytes()
}

// CopyFrames copies stored frames from Encode to a snapshot, without the empty frame at their end.
func CopyFrames(f *Writer, from Stored, owner string) {
	data, err := from.Load()
	f.FailArchive(err, owner)
	f.Frames(data[:max(len(data)-overhead, 0)])
}

// FailArchive sets Err to an *ArchiveError, unless err is nil or there is an error already.
func (f *Writer) FailArchive(err error, owner string) {
	if err != nil && f.Err == nil {
		f.Err = &ArchiveError{fmt.Errorf("%s: %w", owner, err)}
	}
}

// ArchiveError is what a read or a command panics with if archived data cannot be read, because the state machines' reads have no
// way to return an error.
type ArchiveError struct{ Err error }

func (e *ArchiveError) Error() string {
	return "usher: an archived event cannot be read: " + e.Err.Error()
}

func (e *ArchiveError) Unwrap() error { return e.Err }
