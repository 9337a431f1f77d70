// Package unclear has the error for a file that Usher will not import by guessing. Package bookinglist has aliases for its types.
package unclear

import "fmt"

// A Question is something in a file that stops the import until the user says what it means.
type Question struct {
	Where   string `json:"where"`
	Problem string `json:"problem"`
	// Option is the option that answers it, such as "column" or "status". It is empty if the file must be changed.
	Option string `json:"option,omitempty"`
	Key    string `json:"key,omitempty"` // the header or value that the option must map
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
