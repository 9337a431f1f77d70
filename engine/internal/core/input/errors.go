// Package input validates what callers send: ids, texts, dates, holders, seats, page sizes and URLs. Its errors are those
// of package invalid. [Fingerprint] hashes a request for its idempotency key.
package input

import (
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine/invalid"
)

// Invalid returns an *invalid.FieldError. The problem is formatted as by fmt.Sprintf.
func Invalid(field, format string, args ...any) error {
	return &invalid.FieldError{Field: field, Problem: fmt.Sprintf(format, args...)}
}

// Refused is Invalid with a subcode.
func Refused(subcode invalid.Subcode, field, format string, args ...any) error {
	return &invalid.FieldError{Field: field, Problem: fmt.Sprintf(format, args...), Subcode: subcode}
}

// WithPath prepends path to the field of an *invalid.FieldError.
func WithPath(path string, err error) error {
	if bad, ok := errors.AsType[*invalid.FieldError](err); ok && path != "" {
		return Refused(bad.Subcode, path+bad.Field, "%s", bad.Problem)
	}
	return err
}

// missingID is an *invalid.FieldError that also matches another error.
type missingID struct {
	invalid.FieldError
	notFoundErr error
}

// Missing returns the error for an empty id. It also matches notFoundErr, e.g. ErrUnknownHold.
func Missing(field string, notFoundErr error) error {
	return &missingID{invalid.FieldError{Field: field, Problem: "is required"}, notFoundErr}
}

func (e *missingID) Unwrap() []error { return []error{&e.FieldError, e.notFoundErr} }

// ErrUnknownSection means that the event's chart has no such section.
var ErrUnknownSection = errors.New("usher: unknown section")
