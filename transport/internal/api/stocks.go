package api

import (
	"context"
	"fmt"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

const StockPath = "/v1/stocks/{stock_id}"

// stockRoutes shows everybody what is free, as a seat map does. An adjustment needs access.Make: it changes a capacity, and can
// create the stock, its items and their prices.
func (a *API) stockRoutes() []Route {
	return []Route{
		dispatch.Define("GET", "/v1/stocks", access.Read, scope.None, readStockFilter, a.stocks, dispatch.OK).Costly(),
		a.cached(StockPath, a.wantLevels),
		dispatch.Define("GET", StockPath+"/adjustments", access.Read, scope.Stock, readAdjustmentQuery, a.adjustments, dispatch.OK).Costly(),
		dispatch.Define("POST", StockPath+"/adjustments", access.Make, scope.Stock, readAdjustment("stock_id"), a.adjust, dispatch.OK).Costly(),
		dispatch.Define("POST", "/v1/events/{event_id}/adjustments", access.Make, scope.Event, readAdjustment("event_id"), a.adjust, dispatch.OK).Costly(),
	}
}

type ofStock[T any] struct {
	stockID string
	request T
}

func readAdjustment(wildcard string) func(*Request) ofStock[engine.Adjustment] {
	return func(c *Request) ofStock[engine.Adjustment] {
		rejectBuyer(c)
		adjustment := request.Adjustment(c.BodyOf(request.MaxList))
		adjustment.IdempotencyKey = c.IdempotencyKey()
		c.Because(adjustment.Reason)
		return ofStock[engine.Adjustment]{c.Path(wildcard), adjustment}
	}
}

func (a *API) adjust(ctx context.Context, r ofStock[engine.Adjustment]) (engine.StockLevels, error) {
	levels, err := a.Engine.Stock(r.stockID).Apply(ctx, r.request)
	return engine.StockLevels{StockID: r.stockID, Items: levels}, err
}

func readAdjustmentQuery(c *Request) (r ofStock[engine.AdjustmentQuery]) {
	r.stockID = readStaffID("stock_id")(c)
	r.request.After, r.request.Limit = c.Query().Page()
	return r
}

func (a *API) adjustments(ctx context.Context, r ofStock[engine.AdjustmentQuery]) (engine.AdjustmentPage, error) {
	return a.Engine.Stock(r.stockID).Adjustments(ctx, r.request)
}

func readStockFilter(c *Request) engine.EventFilter {
	q := c.Query()
	c.Consistency()
	filter := engine.EventFilter{Stocks: true, Own: true, VenueID: q.Text("venue_id"), Query: q.TextOrEmpty("q")}
	filter.After, filter.Limit = q.Page()
	return filter
}

func (a *API) stocks(ctx context.Context, filter engine.EventFilter) (engine.EventPage, error) {
	page, err := a.Backend.Events(ctx, filter)
	page.Items = response.List(page.Items, response.Event)
	return page, err
}

// wantLevels describes a stock's levels to the cache. Every change of a level advances the version, and a new item begins an epoch.
func (a *API) wantLevels(c *Request) *response.Wanted {
	stockID := dispatch.ReadID("stock_id")(c)
	level := engine.ConsistencyFrom(c.Context())
	want := eventsWanted(fmt.Sprint("stock ", level, " ", stockID), level)
	want.Long = true // for up to 2,048 items
	stateFor := func(ctx context.Context, level engine.Consistency) (response.State, error) {
		state, err := a.eventState(ctx, stockID, level)
		state.Private = engine.CallerFrom(ctx).Identity.IsStaffOf(stockID)
		return state, err
	}
	want.Now = func(ctx context.Context) (response.State, error) { return stateFor(ctx, level) }
	want.Read = func(ctx context.Context) ([]byte, response.State, error) {
		// The state is read first, so that the levels are never older than their ETag.
		state, err := stateFor(ctx, engine.Stale)
		if err != nil {
			return nil, state, err
		}
		levels, err := a.Engine.Stock(stockID).Levels(ctx)
		if err != nil {
			return nil, state, err
		}
		var shown any = engine.StockLevels{StockID: stockID, Items: levels}
		if !state.Private {
			shown = freeLevelsOf(stockID, levels)
		}
		body, err := response.Marshal(shown)
		return body, state, err
	}
	want.Head = func(h http.Header, state response.State) {
		form := ".free"
		if state.Private {
			form = ".stock"
		}
		if state.Stale > 0 {
			form += ".stale"
		}
		h.Set("ETag", `"`+state.Name+"."+response.Itoa(state.Version)+form+`"`)
	}
	return want
}

// freeLevels is engine.StockLevels without the counts that only staff get. As zeros, they would be false.
type freeLevels struct {
	StockID  string               `json:"stock_id"`
	Items    map[string]freeLevel `json:"items"`
	FreeOnly bool                 `json:"free_only"`
}

type freeLevel struct {
	Free int `json:"free"`
}

func freeLevelsOf(stockID string, levels engine.Levels) freeLevels {
	items := make(map[string]freeLevel, len(levels))
	for item, level := range levels {
		items[item] = freeLevel{level.Free}
	}
	return freeLevels{StockID: stockID, Items: items, FreeOnly: true}
}
