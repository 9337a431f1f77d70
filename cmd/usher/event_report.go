package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/term"
	"github.com/usherhq/usher/cmd/usher/internal/values"
	"github.com/usherhq/usher/engine"
)

// report prints the event as the server understood it, so that a mistake is seen before anybody buys.
func (c *eventCreateCmd) report(t *term.Term, server *client.API, raw json.RawMessage) error {
	if c.JSON {
		return t.RawJSON(raw)
	}
	var e engine.Event
	if err := json.Unmarshal(raw, &e); err != nil {
		return fmt.Errorf("the server's answer: %w", err)
	}
	t.Printf("event %s created: %d seats, starts %s, %s\n", e.EventID, e.Seats.Total, e.StartsAt.UTC().Format(time.RFC3339), saleWords(&e, time.Now()))
	printPrices(t, e.Prices)
	printChannels(t, &e)
	printSale(t, &e)
	printWarnings(t, &e, c.Price)
	t.Printf("seat map %s/?event=%s\n", server.Name(), e.EventID)
	t.Printf("%s/v1/events/%s\n", server.Name(), e.EventID)
	return nil
}

// printWarnings prints the probable mistakes in an event's settings, and in the values of --price.
func printWarnings(t *term.Term, e *engine.Event, prices []string) {
	for _, w := range e.Warnings {
		fmt.Fprintf(t.Err, "usher: warning: %s: %s\n", term.OnScreen(w.Where), term.OnScreen(w.Problem))
	}
	for _, text := range values.SplitPrices(prices) {
		if doubt := values.DoubtfulPrice(text); doubt != "" {
			fmt.Fprintf(t.Err, "usher: warning: %s\n", term.OnScreen(doubt))
		}
	}
}

// saleWords describes when an event is on sale.
func saleWords(e *engine.Event, now time.Time) string {
	if e.OffsaleAt != nil && !now.Before(*e.OffsaleAt) {
		return "not on sale: that ended " + e.OffsaleAt.UTC().Format(time.RFC3339)
	}
	words := "on sale now"
	if e.OnsaleAt != nil && e.OnsaleAt.After(now) {
		words = "on sale from " + e.OnsaleAt.UTC().Format(time.RFC3339)
	}
	return words
}

// printSale prints in the venue's time zone when sales begin and end.
func printSale(t *term.Term, e *engine.Event) {
	zone, err := time.LoadLocation(e.Timezone)
	if err != nil {
		zone = time.UTC // this machine lacks a zone that the server knows
	}
	for _, of := range []struct {
		what string
		at   *time.Time
	}{{"begin", e.OnsaleAt}, {"end", e.OffsaleAt}} {
		if of.at != nil {
			t.Printf("sales %s %s in %s\n", of.what, of.at.In(zone).Format("Monday, 2 January 2006, 15:04"), zone)
		}
	}
}

func printPrices(t *term.Term, prices map[string]engine.Money) {
	if len(prices) == 0 {
		return
	}
	rows := make([][]string, 0, len(prices))
	for _, category := range slices.Sorted(maps.Keys(prices)) {
		rows = append(rows, []string{term.OnScreen(category), prices[category].String()})
	}
	for _, line := range term.Align(rows) {
		t.Printf("  %s\n", line)
	}
}
