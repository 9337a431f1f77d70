// Package input validates what callers send: ids, texts, dates, holders, seats, page sizes and URLs. Its errors are those
// of package invalid. [Fingerprint] hashes a request for its idempotency key.
package input

import (
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine/invalid"
)

func Invalid(field, format string, args ...any) error {
	return &invalid.FieldError{Field: field, Problem: fmt.Sprintf(format, args...)}
}

func Refused(subcode invalid.Subcode, field, format string, args ...any) error {
	return &invalid.FieldError{Field: field, Problem: fmt.Sprintf(format, args...), Subcode: subcode}
}

func WithPath(path string, err error) error {
	if bad, ok := errors.AsType[*invalid.FieldError](err); ok && path != "" {
		return Refused(bad.Subcode, path+bad.Field, "%s", bad.Problem)
	}
	return err
}

type missingID struct {
	invalid.FieldError
	notFoundErr error
}

// Missing returns the error for an empty id, which also matches notFoundErr.
func Missing(field string, notFoundErr error) error {
	return &missingID{invalid.FieldError{Field: field, Problem: "is required"}, notFoundErr}
}

func (e *missingID) Unwrap() []error { return []error{&e.FieldError, e.notFoundErr} }

var ErrUnknownSection = errors.New("usher: unknown section")
