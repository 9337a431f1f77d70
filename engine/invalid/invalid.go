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
	Subcode Subcode // empty for most
}

// Subcode names the rule that a well-formed request has broken.
type Subcode string

// The subcodes.
const (
	NothingChanges  Subcode = "nothing_changes"   // a move would leave the booking as it is
	SplitsTable     Subcode = "splits_table"      // of a table or box that is sold whole. An override allows it
	NightOver       Subcode = "night_over"        // the new tickets would admit nobody. An override allows it
	SeatTwice       Subcode = "seat_twice"        // two tickets would have one seat
	ListedForResale Subcode = "listed_for_resale" // a night with tickets for resale cannot change
	TypeNotOffered  Subcode = "type_not_offered"  // a new night lacks a ticket's type
	OtherCurrency   Subcode = "other_currency"    // the new tickets are priced in another currency
	NotAStay        Subcode = "not_a_stay"        // the booking's nights can only be cancelled or exchanged one by one
	NotASpan        Subcode = "not_a_span"        // the events do not follow one another
	MissingNight    Subcode = "missing_night"     // a stay would run across a date on which its series has no event
	TooManyNights   Subcode = "too_many_nights"
	TooManyTickets  Subcode = "too_many_tickets"
	SettingsTooLong Subcode = "settings_too_long" // all settings of an event together
	EndsTooEarly    Subcode = "ends_too_early"    // a period ends before it begins
	InThePast       Subcode = "in_the_past"
	KeyInUse        Subcode = "key_in_use"     // by another channel of the event
	Guessable       Subcode = "guessable"      // a voucher, an invitation or a channel's key. AllowGuessable allows it
	DropsSettings   Subcode = "drops_settings" // another chart would drop blocks, allotments, prices or limits. An override allows it
	ReleasesEarly   Subcode = "releases_early" // a postponement would leave the end of a block behind. An override allows it
	NotAnEmail      Subcode = "not_an_email"
	NotAURL         Subcode = "not_a_url"
)

func (e *FieldError) Error() string { return fmt.Sprintf("usher: %s: %s", e.Field, e.Problem) }

// UnknownSeatError lists the requested seats that the event's chart does not have.
type UnknownSeatError struct{ SeatIDs []string }

func (e *UnknownSeatError) Error() string {
	return fmt.Sprintf("usher: unknown seat %q", e.SeatIDs)
}

// Is makes errors.Is(err, engine.ErrUnknownSeat) true.
func (e *UnknownSeatError) Is(target error) bool { return target == inventory.ErrUnknownSeat }

// ForeignTicketError names the event of a ticket that was scanned at another event's door.
type ForeignTicketError struct {
	EventID string
	Err     error // matches engine.ErrTicketForeign
}

func (e *ForeignTicketError) Error() string { return e.Err.Error() }

func (e *ForeignTicketError) Unwrap() error { return e.Err }
