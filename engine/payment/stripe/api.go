package stripe

import (
	"context"
	"iter"
	"net/http"
	"slices"

	stripego "github.com/stripe/stripe-go/v87"
	"github.com/stripe/stripe-go/v87/form"
)

// api uses stripe-go's Backend directly. It avoids stripego.Client, which refers to every service of Stripe: in a program that
// calls methods by reflection, as text/template does, the linker keeps them all.
type api struct {
	backend stripego.Backend
	key     string
}

// newAPI returns a client that is independent of stripe-go's globals. It does not retry, because checkout does, and it
// neither logs nor sends telemetry.
func newAPI(c *Config) *api {
	cfg := &stripego.BackendConfig{
		EnableTelemetry:   stripego.Bool(false),
		HTTPClient:        c.HTTPClient,
		LeveledLogger:     &stripego.LeveledLogger{Level: stripego.LevelNull},
		MaxNetworkRetries: stripego.Int64(0),
	}
	if c.BaseURL != "" {
		cfg.URL = stripego.String(c.BaseURL)
	}
	return &api{backend: stripego.GetBackendWithConfig(stripego.APIBackend, cfg), key: c.APIKey}
}

func (a *api) call(ctx context.Context, method, path string, params stripego.ParamsContainer, out stripego.LastResponseSetter) error {
	params.GetParams().Context = ctx
	return a.backend.Call(method, path, a.key, params, out)
}

func (a *api) intent(ctx context.Context, method, path string, params stripego.ParamsContainer) (*stripego.PaymentIntent, error) {
	pi := &stripego.PaymentIntent{}
	return pi, a.call(ctx, method, path, params, pi)
}

func intentPath(id, action string) string {
	return stripego.FormatURLPath("/v1/payment_intents/%s", id) + action
}

func (a *api) refund(ctx context.Context, path string, params stripego.ParamsContainer) (*stripego.Refund, error) {
	r := &stripego.Refund{}
	return r, a.call(ctx, http.MethodPost, path, params, r)
}

// list yields the objects at path, newest first, page by page. filter alternates the names and values of query parameters.
func list[T any](ctx context.Context, a *api, path string, id func(*T) string, filter ...string) iter.Seq2[*T, error] {
	return func(yield func(*T, error) bool) {
		for after := ""; ; {
			page, more, err := listPage[T](ctx, a, path, after, filter...)
			if err != nil {
				yield(nil, err)
				return
			}
			for _, item := range page {
				if !yield(item, nil) {
					return
				}
			}
			if !more {
				return
			}
			after = id(page[len(page)-1])
		}
	}
}

// listPage requests the page after the object with the id after, which may be empty. If more is true, objects is not empty.
func listPage[T any](ctx context.Context, a *api, path, after string, filter ...string) (objects []*T, more bool, err error) {
	query := &form.Values{}
	query.Add("limit", "100")
	for pair := range slices.Chunk(filter, 2) {
		query.Add(pair[0], pair[1])
	}
	if after != "" {
		query.Add(stripego.StartingAfter, after)
	}
	var page struct {
		stripego.APIResource
		stripego.ListMeta
		Data []*T `json:"data"`
	}
	err = a.backend.CallRaw(http.MethodGet, path, a.key, []byte(query.Encode()), &stripego.Params{Context: ctx}, &page)
	return page.Data, page.HasMore && len(page.Data) > 0, err
}
