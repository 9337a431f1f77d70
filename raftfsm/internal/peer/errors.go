package peer

import "errors"

// Errors that one node sends to another. An implementation of Errors has to preserve them.
var (
	ErrClosed   = errors.New("usher: closed")
	ErrOverload = errors.New("usher: too many requests in flight")
	// ErrStranger means that the caller is not in this cluster, or meant to reach a different node.
	ErrStranger = errors.New("the connection was refused")
	// ErrUnknownCall means that nothing handles calls of that kind.
	ErrUnknownCall = errors.New("the called node does not support this call")
)

// Errors writes and reads the errors that nodes send to each other. Its methods are safe for concurrent use.
type Errors interface {
	// AppendError appends an error, which must be far smaller than a frame.
	AppendError(buf []byte, err error) []byte
	// ReadError reads what AppendError wrote. It returns that error and the bytes after it.
	ReadError(b []byte) (remote error, rest []byte, err error)
	// Overload returns the error for a request that finds no free handler. It wraps ErrOverload.
	Overload() error
}
