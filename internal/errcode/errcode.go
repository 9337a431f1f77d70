// Package errcode lets package transport read the engine's table of errors, so that an HTTP response has the same code and the same
// advice to retry as engine.Code and engine.Retryable. The table is in package engine, which declares the errors.
package errcode

// Kind is what all errors with one code have in common.
type Kind struct {
	Status    int // in HTTP
	Code      string
	Title     string
	Retryable bool
}

type Entry struct {
	Err  error
	Kind Kind
}

// Carrier is an error that has a kind of its own, such as a refusal by package transport.
type Carrier interface {
	error
	ErrorKind() Kind
}

// Redacted is a fault of this node, such as a failed disk, whose own text is only for operators.
type Redacted interface {
	error
	Redacted() string
}

// The kinds that errors get by their type, or for lack of an entry.
var (
	BadRequest = Kind{400, "bad_request", "Bad Request", false}
	BadChart   = Kind{422, "bad_chart", "The chart is invalid", false}
	Halted     = Kind{503, "halted", "This replica has halted", true}
	Internal   = Kind{500, "internal", "Internal Server Error", false}
)

// Package engine sets these when it is initialized.
var (
	// Table has the sentinel errors. The first entry that matches counts.
	Table []Entry
	// Of returns the kind of an error, and the zero Kind for nil.
	Of func(error) Kind
)
