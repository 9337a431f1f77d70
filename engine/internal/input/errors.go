// Package input validates what callers send: ids, texts, dates, holders, seats, page sizes and URLs. It defines the errors
// for invalid input, so that every internal package can return them. Package engine exports those under the same names.
package input

import (
	"errors"
	"fmt"

	"github.com/usherhq/usher/shard/inventory"
)

// InvalidError rejects a request that can never succeed: a field is missing, malformed or out of range.
type InvalidError struct {
	Field   string // its name in the HTTP API, e.g. "seat_ids[3]"
	Problem string
}

// Invalid returns an *InvalidError. The problem is formatted as by fmt.Sprintf.
func Invalid(field, format string, args ...any) error {
	return &InvalidError{field, fmt.Sprintf(format, args...)}
}

func (e *InvalidError) Error() string { return fmt.Sprintf("usher: %s: %s", e.Field, e.Problem) }

// WithPath prepends path to the field of an *InvalidError.
func WithPath(path string, err error) error {
	var bad *InvalidError
	if path != "" && errors.As(err, &bad) {
		return Invalid(path+bad.Field, "%s", bad.Problem)
	}
	return err
}

// missingID is an *InvalidError that also matches another error.
type missingID struct {
	InvalidError
	unknown error
}

// Missing returns the error for an empty id. It also matches unknown, e.g. ErrUnknownHold.
func Missing(field string, unknown error) error {
	return &missingID{InvalidError{field, "is required"}, unknown}
}

func (e *missingID) Unwrap() []error { return []error{&e.InvalidError, e.unknown} }

// UnknownSeatError lists the requested seats that the event's chart does not have.
type UnknownSeatError struct{ SeatIDs []string }

func (e *UnknownSeatError) Error() string {
	return fmt.Sprintf("usher: unknown seat %q", e.SeatIDs)
}

// Is makes errors.Is(err, ErrUnknownSeat) true.
func (e *UnknownSeatError) Is(target error) bool { return target == inventory.ErrUnknownSeat }

// ErrUnknownSection means that the event's chart has no such section.
var ErrUnknownSection = errors.New("usher: unknown section")
