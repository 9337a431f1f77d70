package client

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	keyHeader = "Idempotency-Key"
	jsonType  = "application/json"
)

// Option modifies one call. The options are [IdempotencyKey], [Header], and the call's query parameters, such as
// [FeedParams].
type Option interface {
	apply(*call) error
}

// IdempotencyKey sets the write's idempotency key, such as your order number, so that you can retry it safely. Without
// this option, each call gets a new key.
func IdempotencyKey(key string) Option { return Header(keyHeader, key) }

// Header adds a header, such as Admission-Token, Usher-Holder or Usher-Reason. The last two may be in any language.
func Header(name, value string) Option { return header{http.CanonicalHeaderKey(name), value} }

type header struct{ name, value string }

func (h header) apply(c *call) error {
	acceptsEncoding := h.name == "Usher-Holder" || h.name == "Usher-Reason"
	switch {
	case h.name == keyHeader && !c.keyed:
		return fmt.Errorf("usher: %s %s does not accept an idempotency key", c.method, c.path)
	case acceptsEncoding && needsEncoding(h.value):
		h.value = "UTF-8''" + strings.ReplaceAll(url.QueryEscape(h.value), "+", "%20") // RFC 8187
	case !isPrintable(h.value):
		return fmt.Errorf("usher: the header %s must be printable ASCII", h.name)
	}
	if h.name == keyHeader {
		c.key = strings.TrimSpace(h.value) // HTTP would trim it but a batch would not, and a retry may take the other way
		c.ownKey = true
		return nil
	}
	c.headers = slices.DeleteFunc(c.headers, func(earlier header) bool { return earlier.name == h.name })
	c.headers = append(c.headers, h)
	return nil
}

func needsEncoding(value string) bool {
	return !isPrintable(value) || value != strings.TrimSpace(value) || strings.HasPrefix(strings.ToUpper(value), "UTF-8'")
}

func isPrintable(text string) bool {
	for i := range len(text) {
		if text[i] < ' ' || text[i] > '~' {
			return false
		}
	}
	return true
}

// call is one API call, including its retries.
type call struct {
	// The generated method sets these.
	method, path string
	ids          []string // one for each {name} in path
	keyed        bool     // it accepts an Idempotency-Key
	combined     bool     // it may travel in a batch; cleared when that turns out to be unwise
	streamed     bool     // the caller reads the response's body itself
	body         any      // is sent as JSON, unless there is a fileType
	file         []byte
	fileType     string // the Content-Type of file; empty unless the call is an upload

	// The options and prepare set these, which all attempts share.
	query   url.Values
	headers []header // the caller's, without the idempotency key
	key     string
	ownKey  bool   // the caller has chosen key
	target  string // path and query
	payload []byte

	greets  bool // see greeting
	inDoubt bool // an earlier attempt may have been applied, or may still be
}

func (c *call) addQuery(params any) error {
	text, err := json.Marshal(params)
	if err != nil {
		return err
	}
	var fields map[string]any
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	if err := d.Decode(&fields); err != nil {
		return err
	}
	if c.query == nil {
		c.query = url.Values{}
	}
	for name, value := range fields {
		switch value := value.(type) {
		case map[string]any:
			for key, each := range value {
				c.query.Set(name+"["+key+"]", fmt.Sprint(each))
			}
		case []any:
			for _, each := range value {
				c.query.Add(name, fmt.Sprint(each))
			}
		default:
			c.query.Set(name, fmt.Sprint(value))
		}
	}
	return nil
}

func (c *call) wait() time.Duration {
	seconds, _ := strconv.Atoi(c.query.Get("wait_seconds"))
	return time.Duration(seconds) * time.Second
}

func (c *call) prepare(options []Option) (err error) {
	const unset = "\x00" // no option can give this key
	c.key = unset
	for _, option := range options {
		if err := option.apply(c); err != nil {
			return err
		}
	}
	if !c.keyed {
		c.key = ""
	} else if c.key == unset {
		c.key = rand.Text()
	}

	c.target, err = c.filledPath()
	if err != nil {
		return err
	}
	if len(c.query) > 0 {
		c.target += "?" + c.query.Encode()
	}

	c.payload = c.file
	if c.body != nil {
		c.payload, err = marshal(c.body)
	}
	if err != nil {
		return fmt.Errorf("usher: %w", err)
	}
	c.combined = c.combined && c.suitsBatch()
	return nil
}

func (c *call) filledPath() (string, error) {
	filled := ""
	rest := c.path
	for _, id := range c.ids {
		before, placeholder, _ := strings.Cut(rest, "{")
		name, after, _ := strings.Cut(placeholder, "}")
		if id == "" || id == "." || id == ".." { // these would address a different route
			return "", fmt.Errorf("usher: %s must be an id, not %q", name, id)
		}
		filled += before + url.PathEscape(id)
		rest = after
	}
	return filled + rest, nil
}

// repeatable reports whether the call takes effect at most once, however often it is sent.
func (c *call) repeatable() bool { return c.method == http.MethodGet || c.keyed || c.isConfirmation() }

// isConfirmation reports whether the call confirms a hold. Its hold and reference do the work of an idempotency key.
func (c *call) isConfirmation() bool { return c.path == "/v1/reservations/{hold_id}/confirm" }

// mayBeRetry reports whether the caller may have made the same write before, in a call that the client knows nothing of.
func (c *call) mayBeRetry() bool { return c.ownKey || c.isConfirmation() }

func (c *call) payment() *PaymentRequest {
	switch body := c.body.(type) {
	case *BookRequest:
		return &body.Payment
	case *MoveRequest:
		return body.Payment
	}
	return nil
}

// isPrepaid reports whether the shop has already taken the money.
func (c *call) isPrepaid() bool {
	payment := c.payment()
	return c.isConfirmation() || payment != nil && payment.Method == "external"
}

func (c *call) request(ctx context.Context, to *server) *http.Request {
	request := to.newRequest(ctx, c.method, c.target, c.payload)
	if !c.streamed {
		request.Header.Set("Accept", jsonType)
	}
	if c.keyed {
		request.Header.Set(keyHeader, c.key)
	}
	if c.fileType != "" {
		request.Header.Set("Content-Type", c.fileType)
	} else if c.body != nil {
		request.Header.Set("Content-Type", jsonType)
	}
	for _, h := range c.headers {
		request.Header.Set(h.name, h.value)
	}
	return request
}
