// Package unclear is plumbing, not for applications: it has the error for a file that Usher will not import by guessing. Use the
// aliases in package bookinglist.
package unclear

import "fmt"

// A Question is something in a file that stops the import until the user says what it means.
type Question struct {
	Where   string `json:"where"`
	Problem string `json:"problem"`
	// Option is the option that answers it, such as "column" or "status". It is empty if the file must be changed.
	Option string `json:"option,omitempty"`
	Key    string `json:"key,omitempty"` // the header or value that the option must map
	// Choices lists the values to which the option can map the key, separated by |. FIELD, AREA and EVENT stand for any of their kind.
	Choices string `json:"choices,omitempty"`
}

// Guessed says what a reader has assumed about a file. Each field has the name and a value of the option that changes it, or several
// values, separated by commas. It is empty if nothing was assumed.
type Guessed struct {
	Currency string `json:"currency,omitempty"` // of bare numbers and shared signs
	Decimal  string `json:"decimal,omitempty"`  // "point" or "comma"
	Dates    string `json:"dates,omitempty"`    // "day" or "month"
}

// Error means that a file was not imported, because parts of it are not understood.
type Error struct{ Questions []Question }

func (e *Error) Error() string {
	q := e.Questions[0]
	if more := len(e.Questions) - 1; more > 0 {
		return fmt.Sprintf("%s: %s (and %d more)", q.Where, q.Problem, more)
	}
	return q.Where + ": " + q.Problem
}
