package transport

import (
	"context"
)

// Checkup is the result of a node's go-live checks. See Config.Checkup.
type Checkup struct {
	// Fit is false if a required finding is open.
	Fit bool `json:"fit"`
	// Findings is sorted by state (open and required, other open, unknown, done), then by importance.
	Findings []Finding `json:"findings"`
}

// Finding is the result of one check.
type Finding struct {
	Check    string       `json:"check"` // the check's name, which is stable
	State    FindingState `json:"state"`
	Required bool         `json:"required,omitempty"` // while it is open, the public should not reach the node
	Text     string       `json:"text"`               // a human-readable description of the finding
	Do       string       `json:"do,omitempty"`       // what to do: a command, or a flag of usher serve
}

// FindingState is the state of a Finding.
type FindingState string

// The states.
const (
	FindingOpen    FindingState = "open"
	FindingUnknown FindingState = "unknown" // the node cannot determine the result
	FindingDone    FindingState = "done"
)

// untyped adapts Config.Checkup for package api, which cannot import this one.
func untyped(examine func(context.Context) Checkup) func(context.Context) any {
	if examine == nil {
		return nil
	}
	return func(ctx context.Context) any { return examine(ctx) }
}
