package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/transport/unclear"
)

// Problem is an error response (RFC 9457).
type Problem struct {
	Status     int                `json:"status"`
	Code       string             `json:"code"`
	Subcode    invalid.Subcode    `json:"subcode"`
	Title      string             `json:"title"`
	Detail     string             `json:"detail"`
	Retryable  bool               `json:"retryable"`
	Outcome    string             `json:"outcome"`    // "unknown" if the change may have been made despite the error
	Remembered bool               `json:"remembered"` // the idempotency key will always get this rejection
	Problems   []chart.Problem    `json:"problems"`   // what is wrong in an uploaded file
	Questions  []unclear.Question `json:"questions"`  // what is ambiguous in an uploaded file
	CheckinID  string             `json:"checkin_id"` // set with the code already_checked_in

	Dependents []access.Dependent `json:"dependents"` // set with the code has_dependents

	RequestID string `json:"-"`
}

// flagsFor has the flags that set the fields which a refusal's detail names, by subcode.
var flagsFor = map[invalid.Subcode]string{
	invalid.Guessable:     "--allow-guessable",
	invalid.DropsSettings: "--override, and --rename and --rename-category of usher event chart",
	invalid.ReleasesEarly: "--override, and --until of usher event block",
}

const mayBeDone = "it may have been done all the same"

func (p *Problem) Error() string {
	text := p.Detail
	if text == "" {
		text = p.Title
	}
	text = fmt.Sprintf("%s (%d %s)", text, p.Status, p.Code)
	if p.Status >= http.StatusInternalServerError && p.RequestID != "" { // the server logs 5xx errors with this id
		text += "; request id " + p.RequestID
	}
	if flags := flagsFor[p.Subcode]; flags != "" {
		text += "; see " + flags
	}
	if p.Outcome == "unknown" {
		text += "; " + mayBeDone
	}
	if p.Retryable {
		text += "; try again"
	}
	return text
}

func Questions(err error) []unclear.Question {
	if p, ok := errors.AsType[*Problem](err); ok {
		return p.Questions
	}
	return nil
}

// ProblemIn returns the error in a response that is not 2xx: its [*Problem], or its status if it has none.
func ProblemIn(res *http.Response) error {
	if kind, _, _ := mime.ParseMediaType(res.Header.Get("Content-Type")); kind != "application/problem+json" {
		return fmt.Errorf("unexpected status %s", res.Status)
	}
	raw, err := io.ReadAll(io.LimitReader(res.Body, MaxResponse))
	if err != nil {
		return err
	}
	return problemFrom(res, raw)
}

func problemFrom(res *http.Response, raw []byte) error {
	p := &Problem{RequestID: res.Header.Get("X-Request-Id")}
	if err := json.Unmarshal(raw, p); err != nil {
		return fmt.Errorf("the server sent an error that cannot be read: %w: %s", err, wrongServer)
	}
	return p
}
