package client

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"sync"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
)

// Request is a call of a server. Its Body is sent as JSON, except that a []byte is sent as it is, with ContentType if that is set.
type Request struct {
	Method, Path string
	Body         any
	ContentType  string
}

func Get(path string) Request { return Request{Method: http.MethodGet, Path: path} }
func Post(path string, body any) Request {
	return Request{Method: http.MethodPost, Path: path, Body: body}
}
func Put(path string, body any) Request {
	return Request{Method: http.MethodPut, Path: path, Body: body}
}
func Patch(path string, body any) Request {
	return Request{Method: http.MethodPatch, Path: path, Body: body}
}
func Delete(path string) Request { return Request{Method: http.MethodDelete, Path: path} }

func (r Request) WithSheet(f cli.SheetFlags) Request {
	r.Path = f.On(r.Path)
	r.ContentType = f.ContentType()
	return r
}

func EventPath(id string) string   { return "/v1/events/" + url.PathEscape(id) }
func ChartPath(id string) string   { return "/v1/charts/" + url.PathEscape(id) }
func HoldPath(id string) string    { return "/v1/reservations/" + url.PathEscape(id) }
func BookingPath(id string) string { return "/v1/bookings/" + url.PathEscape(id) }

// Query holds the query parameters of a request. Parameters with an empty value are not sent.
type Query map[string]string

func (q Query) On(path string) string {
	values := url.Values{}
	for name, text := range q {
		if text != "" {
			values.Set(name, text)
		}
	}
	if len(values) == 0 {
		return path
	}
	return path + "?" + values.Encode()
}

// IfSet returns the value of a boolean parameter that is sent only when it is true.
func IfSet(on bool) string {
	if on {
		return "true"
	}
	return ""
}

// Target is a command that embeds one of this package's sets of flags, for the API or for the operations listener.
type Target interface {
	API() (*API, error)
}

type Command interface {
	Target
	WantsJSON() bool
}

// Show sends a request and prints the response: unchanged with --json, otherwise with print.
func Show[T any](ctx context.Context, t *cli.Term, c Command, r Request, print func(*cli.Term, *T)) error {
	_, err := ShowAndReturn(ctx, t, c, r, print)
	return err
}

// ShowAndReturn is [Show] for commands whose exit code depends on the response.
func ShowAndReturn[T any](ctx context.Context, t *cli.Term, c Command, r Request, print func(*cli.Term, *T)) (*T, error) {
	response := new(T)
	raw, err := Send(ctx, c, r, response)
	if err != nil {
		return nil, err
	}
	if c.WantsJSON() {
		return response, t.RawJSON(raw)
	}
	print(t, response)
	return response, nil
}

func Send(ctx context.Context, to Target, r Request, response any) (json.RawMessage, error) {
	a, err := to.API()
	if err != nil {
		return nil, err
	}
	return a.Do(ctx, r, response)
}

func Remove(ctx context.Context, t *cli.Term, from Target, path, done string) error {
	_, err := Send(ctx, from, Delete(path), nil)
	if err == nil {
		t.Line("%s", done)
	}
	return err
}

// Download copies a list of any length to the output. It fails if the list is cut off, even when most of it was written.
func Download(ctx context.Context, t *cli.Term, from Target, path, format string) error {
	a, err := from.API()
	if err != nil {
		return err
	}
	body, err := a.Open(ctx, path, mediaTypes[format])
	if err != nil {
		return err
	}
	defer body.Close()
	if err := t.Copy(body, mediaTypes[format]); err != nil {
		return fmt.Errorf("the list is incomplete: %w", err)
	}
	return nil
}

var mediaTypes = map[string]string{
	"csv": "text/csv", "ndjson": "application/x-ndjson", "html": "text/html",
	"xlsx": "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
}

// Decode reads JSON. Long numbers in metadata keep their digits.
func Decode(raw []byte, into any) error {
	d := json.NewDecoder(bytes.NewReader(raw))
	d.UseNumber()
	return d.Decode(into)
}

// InCurrencyOf looks up the currency of the event or booking at a path, at most once and only when it is needed. If the lookup
// fails, amounts stay as they were typed.
func InCurrencyOf(ctx context.Context, server Target, path string) cli.InCurrency {
	return sync.OnceValue(func() string {
		var resource struct {
			Amount engine.Money
			Prices map[string]engine.Money
			engine.PriceSettings
		}

		if _, err := Send(ctx, server, Get(path), &resource); err != nil {
			return resource.Amount.Currency // empty, unless the response was decoded in part
		}
		if isBooking := resource.Amount.Currency != ""; isBooking {
			return resource.Amount.Currency
		}
		return (&engine.Event{Prices: resource.Prices, PriceSettings: resource.PriceSettings}).Currency()
	})
}
