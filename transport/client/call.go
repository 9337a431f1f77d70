package client

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// This file builds the HTTP request of one API call. The generated methods of Client fill in a call, and the caller's Options then
// adjust it.

const keyHeader = "Idempotency-Key"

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
	c.header.Set(h.name, h.value)
	return nil
}

// needsEncoding reports whether HTTP would reject or trim a header's value, or the server would take it for an encoded value.
func needsEncoding(value string) bool {
	return !isPrintable(value) || value != strings.TrimSpace(value) || strings.HasPrefix(strings.ToUpper(value), "UTF-8'")
}

func isPrintable(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r > '~' })
}

// call is one API call, including its retries.
type call struct {
	method, path string
	ids          []string // one for each {name} in path
	keyed        bool     // it accepts an Idempotency-Key
	streamed     bool     // the caller reads the response's body itself
	body         any      // is sent as JSON, unless there is a fileType
	file         []byte   // the body of an upload
	fileType     string   // the Content-Type of file; empty unless the call is an upload
	query        url.Values
	header       http.Header
}

// addQuery adds the fields of a struct that are set, under their names in JSON.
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

// wait returns how long the call asks the server to wait for a change.
func (c *call) wait() time.Duration {
	seconds, _ := strconv.Atoi(c.query.Get("wait_seconds")) // 0 without it
	return time.Duration(seconds) * time.Second
}

var placeholder = regexp.MustCompile(`\{\w+\}`)

// request returns what each attempt sends.
func (c *call) request(config Config, options []Option) (*http.Request, error) {
	// Put the IDs into the path.
	path := c.path
	for _, id := range c.ids {
		name := placeholder.FindString(path)
		if id == "" || id == "." || id == ".." { // these would address a different route
			return nil, fmt.Errorf("usher: %s must be an id, not %q", strings.Trim(name, "{}"), id)
		}
		path = strings.Replace(path, name, url.PathEscape(id), 1)
	}
	if c.query == nil {
		c.query = url.Values{}
	}

	// Set the default headers. A write gets a random idempotency key, which all its attempts share.
	c.header = http.Header{}
	if !c.streamed {
		c.header.Set("Accept", "application/json")
	}
	if config.Key != "" {
		c.header.Set("Authorization", "Bearer "+config.Key)
	}
	if c.keyed {
		c.header.Set(keyHeader, rand.Text())
	}

	// Encode the body.
	body := c.file
	if c.fileType != "" {
		c.header.Set("Content-Type", c.fileType)
	} else if c.body != nil {
		var err error
		body, err = json.Marshal(c.body)
		if err != nil {
			return nil, fmt.Errorf("usher: %w", err)
		}
		c.header.Set("Content-Type", "application/json")
	}

	// Apply the options last, so that they override the defaults.
	for _, option := range options {
		if err := option.apply(c); err != nil {
			return nil, err
		}
	}
	request, err := http.NewRequest(c.method, config.Server+path, bytes.NewReader(body))
	if err != nil {
		return nil, fmt.Errorf("usher: %w", err)
	}
	request.URL.RawQuery = c.query.Encode()
	maps.Copy(request.Header, c.header)
	return request, nil
}
