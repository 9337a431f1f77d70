package serving

// Write describes a request, so that its attempts can be told from other requests with the same idempotency key.
type Write struct {
	Fields  []string // all that the caller has sent
	EventID string   // the event that the request changes, and which outlasts it; may be empty
	// Replaces names the value that the request overwrites, if a late attempt could undo a later request. It may be empty.
	Replaces string
}

// RegisterRejections is set by package engine. It lets a stored rejection keep the fields of errors of these types, which are
// pointers to structs. Call it from init.
var RegisterRejections func(errs ...error)
