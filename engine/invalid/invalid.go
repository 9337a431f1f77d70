// Package invalid defines the errors for requests that can never succeed. engine.InvalidError is [FieldError].
package invalid

import (
	"fmt"

	"github.com/usherhq/usher/shard/inventory"
)

// FieldError rejects a request that can never succeed: a field is missing, malformed or out of range.
type FieldError struct {
	Field   string // its name in the HTTP API, e.g. "seat_ids[3]"
	Problem string
}

func (e *FieldError) Error() string { return fmt.Sprintf("usher: %s: %s", e.Field, e.Problem) }

// UnknownSeatError lists the requested seats that the event's chart does not have.
type UnknownSeatError struct{ SeatIDs []string }

func (e *UnknownSeatError) Error() string {
	return fmt.Sprintf("usher: unknown seat %q", e.SeatIDs)
}

// Is makes errors.Is(err, engine.ErrUnknownSeat) true.
func (e *UnknownSeatError) Is(target error) bool { return target == inventory.ErrUnknownSeat }
