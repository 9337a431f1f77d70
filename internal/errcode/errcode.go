// Package errcode shares the engine's table of errors with package transport, so that HTTP responses agree with engine.Code and
// engine.Retryable.
package errcode

// TryAnew ends the text of a stored rejection, when a later attempt gets it.
const TryAnew = " (an earlier attempt with this idempotency key got this response: to try again, use a new key)"

type Kind struct {
	Status    int
	Code      string
	Title     string
	Retryable bool
}

type Entry struct {
	Err  error
	Kind Kind
}

// Carrier is an error with a kind of its own.
type Carrier interface {
	error
	ErrorKind() Kind
}

// Partial is an error that can tell whether earlier steps of its write have taken effect.
type Partial interface {
	error
	IsPartial() bool
}

// Redacted is a fault of this node, such as a failed disk, whose own text is only for operators.
type Redacted interface {
	error
	Redacted() string
}

var (
	BadRequest = Kind{400, "bad_request", "Bad Request", false}
	BadChart   = Kind{422, "bad_chart", "The chart is invalid", false}
	Halted     = Kind{503, "halted", "This replica has halted", true}
	Internal   = Kind{500, "internal", "Internal Server Error", false}
)

// Package engine sets these.
var (
	// Table has the sentinel errors. The first entry that matches counts.
	Table []Entry
	// Of returns the kind of an error, and the zero Kind for nil.
	Of func(error) Kind
)
