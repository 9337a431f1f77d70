package webhooks

import (
	"errors"
	"fmt"
	"io"
	"mime"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"
)

const (
	// MaxWait caps Retry-After, or a receiver that asks for a year would get no message for a year.
	MaxWait         = time.Hour
	maxResponseText = 200
)

// ErrGone means that the receiver wants no more messages (status 410).
var ErrGone = errors.New("hooks: the receiver responded with 410 (Gone) and wants no more messages")

// AnswerError is the response of a receiver that did not accept a message.
type AnswerError struct {
	Status int
	// Wait is the Retry-After, at most MaxWait, or 0.
	Wait time.Duration
	// Said is the beginning of the response's body, in one line. It is empty if the body is not text.
	Said string
}

func (e *AnswerError) Error() string {
	text := fmt.Sprintf("the receiver responded with %d", e.Status)
	if e.Status/100 == 3 {
		text += " (redirects are not followed)"
	}
	if e.Said != "" {
		text += ": " + e.Said
	}
	return text
}

// Refuses reports whether the receiver would refuse this message again.
func (e *AnswerError) Refuses() bool {
	switch e.Status {
	case http.StatusRequestTimeout, http.StatusConflict, http.StatusTooEarly, http.StatusTooManyRequests:
		return false
	}
	return e.Status/100 == 4 && e.Wait == 0
}

// Fails reports whether the message may have caused the failure, as with a 5xx. A response that asks to wait is about the
// receiver alone.
func (e *AnswerError) Fails() bool {
	asksToWait := e.Status == http.StatusTooManyRequests || e.Wait != 0
	return e.Status/100 >= 4 && !asksToWait && !e.Refuses()
}

// Unreachable reports whether an error of Send means that no connection was made.
func Unreachable(err error) bool {
	var op *net.OpError
	return errors.As(err, &op) && op.Op == "dial"
}

func errorOf(res *http.Response, now time.Time) error {
	switch {
	case res.StatusCode/100 == 2:
		return nil
	case res.StatusCode == http.StatusGone:
		return ErrGone
	}
	return &AnswerError{Status: res.StatusCode, Wait: retryAfter(res.Header, now), Said: responseText(res)}
}

// retryAfter compares a date with the response's own Date, because the receiver's clock may differ. It returns 0 for an invalid value.
func retryAfter(h http.Header, now time.Time) time.Duration {
	text := strings.TrimSpace(h.Get("Retry-After"))
	if seconds, err := strconv.ParseUint(text, 10, 64); err == nil || errors.Is(err, strconv.ErrRange) {
		return time.Duration(min(seconds, uint64(MaxWait/time.Second))) * time.Second
	}
	until, err := http.ParseTime(text)
	if err != nil {
		return 0
	}
	if date, err := http.ParseTime(h.Get("Date")); err == nil {
		now = date
	}
	return min(max(until.Sub(now), 0), MaxWait)
}

// responseText returns the start of a body, without secrets. It skips HTML, whose first bytes say little.
func responseText(res *http.Response) string {
	switch kind, _, _ := mime.ParseMediaType(res.Header.Get("Content-Type")); kind {
	case "text/plain", "application/json", "application/problem+json":
	default:
		return ""
	}
	// A read error only shortens the text.
	raw, _ := io.ReadAll(io.LimitReader(res.Body, maxResponseText+maxURL)) // enough to recognize a URL that begins in the text
	text := strings.Map(func(r rune) rune {
		switch {
		case unicode.IsSpace(r):
			return ' '
		case r == unicode.ReplacementChar || !unicode.IsPrint(r):
			return -1
		}
		return r
	}, string(raw))
	text = strings.TrimSpace(withoutSecrets(text, res.Request))
	if len(text) > maxResponseText {
		text = strings.TrimSpace(strings.ToValidUTF8(text[:maxResponseText], "")) + "…"
	}
	return text
}

const (
	hidden = "[hidden]"
	// minToken is the length from which a piece of a URL may be a secret. Hiding shorter ones could make the text unreadable.
	minToken = 12
)

var secretText = regexp.MustCompile(`whsec_[\w+/=]+`)

// withoutSecrets hides webhook secrets, and the path and query of the request's URL. Those may contain a token, and many servers
// repeat them in a "not found" message.
func withoutSecrets(text string, r *http.Request) string {
	text = secretText.ReplaceAllString(text, hidden)
	if r == nil {
		return text
	}
	u := r.URL
	secrets := []string{u.RequestURI(), u.EscapedPath(), u.Path, u.RawQuery}
	for _, segment := range strings.FieldsFunc(u.Path, func(c rune) bool { return c == '/' }) {
		if len(segment) >= minToken {
			secrets = append(secrets, segment)
		}
	}
	for _, values := range u.Query() {
		for _, v := range values {
			if len(v) >= minToken {
				secrets = append(secrets, v, url.QueryEscape(v))
			}
		}
	}
	for _, s := range secrets {
		if len(s) > 1 { // "/" is no secret
			text = strings.ReplaceAll(text, s, hidden)
		}
	}
	return text
}
