package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"strconv"

	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/term"
)

// A caller has the flags that say which server a command calls, and how.
type caller interface {
	API() (*client.API, error)
}

// ask calls a server with a body, which may be nil, and decodes the answer into answer, unless that is nil.
func ask(ctx context.Context, f caller, method, path string, body, answer any) (json.RawMessage, error) {
	server, err := f.API()
	if err != nil {
		return nil, err
	}
	var data []byte
	mediaType := ""
	if body != nil {
		if data, err = json.Marshal(body); err != nil {
			return nil, err
		}
		mediaType = "application/json"
	}
	_, raw, err := server.Call(ctx, method, path, mediaType, bytes.NewReader(data), int64(len(data)))
	if err != nil || answer == nil {
		return raw, err
	}
	return raw, decode(raw, answer)
}

// decode reads a server's answer.
func decode(raw json.RawMessage, answer any) error {
	reader := json.NewDecoder(bytes.NewReader(raw))
	reader.UseNumber() // long numbers in a shop's free fields keep their digits
	if err := reader.Decode(answer); err != nil {
		return fmt.Errorf("the server's answer: %w", err)
	}
	return nil
}

// readFlags are the flags of commands that show one thing.
type readFlags struct {
	JSON bool `name:"json" help:"Report as one line of JSON."`
	client.ServerFlag
}

// writeFlags are the flags of commands that make one change.
type writeFlags struct {
	// It has no variable, because one key for all commands of a shell would make the second one fail.
	IdempotencyKey string `env:"-" placeholder:"KEY" help:"Any text that makes it safe to repeat the command: with the same key, nothing is done twice."`
	JSON           bool   `name:"json" help:"Report as one line of JSON."`
	client.ServerChange
}

// API returns the server, which is sent the idempotency key.
func (f writeFlags) API() (*client.API, error) {
	server, err := f.ServerChange.API()
	if err == nil && f.IdempotencyKey != "" {
		server = server.Keyed(f.IdempotencyKey)
	}
	return server, err
}

// listFlags are the flags of commands that print a page of a list.
type listFlags struct {
	Limit int    `default:"100" placeholder:"N" help:"The longest list to print, up to 1000 (100)."`
	After string `placeholder:"PLACE" help:"Where to continue, as the last run printed it. Default: the beginning."`
	readFlags
}

// page returns the query for the page, with those of the filters that are not empty.
func (f *listFlags) page(filters map[string]string) string {
	filters["limit"], filters["after"] = strconv.Itoa(f.Limit), f.After
	return query(filters)
}

// query returns the query of an address, without the parameters that are empty.
func query(parameters map[string]string) string {
	q := url.Values{}
	for name, text := range parameters {
		if text != "" {
			q.Set(name, text)
		}
	}
	if len(q) == 0 {
		return ""
	}
	return "?" + q.Encode()
}

// say prints a line of a report that has text from outside.
func say(t *term.Term, format string, args ...any) {
	t.Printf("%s\n", term.OnScreen(fmt.Sprintf(format, args...)))
}

func eventPath(id string) string   { return "/v1/events/" + url.PathEscape(id) }
func holdPath(id string) string    { return "/v1/reservations/" + url.PathEscape(id) }
func bookingPath(id string) string { return "/v1/bookings/" + url.PathEscape(id) }
