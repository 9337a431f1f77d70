package frame

import (
	"bytes"
	"fmt"
)

// Archive stores what belongs to ended events outside of memory. Its methods may run at the same time.
type Archive interface {
	// Store stores a copy of data.
	Store(data []byte) (Stored, error)
}

// Stored is something in an Archive. It can be read for as long as it is referenced.
type Stored interface {
	Load() ([]byte, error)
	// Parsed returns what parse makes of the data. It may return the value of an earlier call, also to several callers at once.
	Parsed(parse func(data []byte) (any, error)) (any, error)
}

// Load calls from.Load, and panics with an *ArchiveError if that fails. owner names the event or room in the message.
func Load(from Stored, owner string) []byte {
	data, err := from.Load()
	if err != nil {
		panic(&ArchiveError{fmt.Errorf("%s: %w", owner, err)})
	}
	return data
}

// Parsed calls from.Parsed, and panics on an error as Load does.
func Parsed[T any](from Stored, owner string, parse func(data []byte) (T, error)) T {
	v, err := from.Parsed(func(data []byte) (any, error) { return parse(data) })
	if err != nil {
		panic(&ArchiveError{fmt.Errorf("%s: %w", owner, err)})
	}
	return v.(T)
}

// Linked is implemented by parsed values. One that reports true belongs to an event with multi-event bookings. Reading such a booking
// needs all its events, so a cache must have room for them.
type Linked interface{ IsLinked() bool }

// Preload returns a function that puts a value into the cache of Parsed. It leaves errors to the read that follows.
func Preload[T any](from Stored, parse func(data []byte) (T, error)) func() {
	return func() { _, _ = from.Parsed(func(data []byte) (any, error) { return parse(data) }) }
}

// StoreFrames stores the frames that write writes. A frame of the kind end follows them, because readers look ahead.
func StoreFrames(to Archive, end Kind, write func(*Writer)) (Stored, error) {
	var data bytes.Buffer
	f := NewWriter(&data)
	write(f)
	f.Begin(end)
	f.End()
	return to.Store(data.Bytes())
}

// CopyFrames writes what StoreFrames has stored to a snapshot.
func CopyFrames(f *Writer, from Stored, owner string) {
	data, err := from.Load()
	if err != nil && f.Err == nil {
		f.Err = &ArchiveError{fmt.Errorf("%s: %w", owner, err)}
	}
	f.Frames(data[:max(len(data)-endBytes, 0)])
}

// ArchiveError is what a read or a command panics with if something archived cannot be read: it has no result then.
type ArchiveError struct{ Err error }

func (e *ArchiveError) Error() string {
	return "usher: an archived event cannot be read: " + e.Err.Error()
}

// Unwrap returns the cause.
func (e *ArchiveError) Unwrap() error { return e.Err }

// endBytes is the size of the empty frame that StoreFrames adds.
const endBytes = 9
