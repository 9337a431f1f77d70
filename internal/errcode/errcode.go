// Package errcode shares the engine's table of errors with package transport, so that HTTP responses agree with engine.Code and
// engine.Retryable.
package errcode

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
