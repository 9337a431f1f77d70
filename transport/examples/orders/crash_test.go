//go:build linux

package main

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// crash kills the shop at a call, and lets something happen while it is down.
type crash struct {
	trap
	meanwhile func(*world)
}

// story is one order for the only unit, whose shop crashes. The buyer does not send the order again.
type story struct {
	name        string
	card        string
	holdSeconds int64
	crashes     []crash
	want        string // the order's final state
}

// A long hold outlasts the test.
const shortHold, longHold = 1, 3600

func stories() (all []story) {
	add := func(name, card string, holdSeconds int64, want string, crashes ...crash) {
		all = append(all, story{fmt.Sprint(name, "/", crashes[len(crashes)-1].trap), card, holdSeconds, crashes, want})
	}
	chargedTooLate := crash{trap{call: "charge", moment: afterEffect}, (*world).sellOut}
	confirmed := crash{trap: trap{call: "confirm", moment: afterEffect}}
	idle := crash{trap{call: "feed", skip: 1}, (*world).cancel}

	for _, m := range []moment{beforeEffect, afterEffect, delayed} {
		at := func(call string, meanwhile func(*world)) crash { return crash{trap{call: call, moment: m}, meanwhile} }
		either := func(ifApplied, otherwise string) string {
			if m == afterEffect {
				return ifApplied
			}
			return otherwise
		}
		for _, call := range []string{"hold", "charge", "confirm"} {
			add("sale", "visa", longHold, "confirmed", at(call, nil))
			add("hold expires", "visa", shortHold, "confirmed", at(call, (*world).expire))
		}
		add("sold out", "visa", shortHold, either("refunded", "rejected"), at("hold", (*world).sellOut))
		add("sold out", "visa", shortHold, "refunded", at("charge", (*world).sellOut))
		add("sold out", "visa", shortHold, either("confirmed", "refunded"), at("confirm", (*world).sellOut))
		add("refused, then restocked", "visa", shortHold, either("refunded", "confirmed"), chargedTooLate, at("confirm", (*world).restock))
		add("refused, then restocked", "visa", shortHold, "refunded", chargedTooLate, at("refund", (*world).restock))
		add("declined", "declined", longHold, "declined", at("charge", nil))
		add("declined", "declined", longHold, "declined", at("release", nil))
		add("cancelled", "visa", longHold, "refunded", confirmed, idle, at("refund", nil))
	}
	add("cancelled", "visa", longHold, "refunded", confirmed, idle, crash{trap: trap{call: "feed", moment: afterEffect}})
	add("cancelled", "visa", longHold, "refunded", crash{confirmed.trap, (*world).cancel})
	return all
}

// play returns what is wrong once the shop has recovered, or else once its delayed requests have arrived and found stock.
func (s story) play(w *world) error {
	w.createStock(s.holdSeconds, 1)
	for i, c := range s.crashes {
		shop := w.startShop(c.trap)
		if i == 0 {
			shop.order("1", s.card)
		}
		shop.awaitDeath()
		if c.meanwhile != nil {
			c.meanwhile(w)
		}
	}
	return w.recoverTo(map[string]int{s.want: 1})
}

// TestCrashes checks that no order is paid without its goods, and that no goods are sold without a paid order.
func TestCrashes(t *testing.T) {
	services := startServices(t)
	binary := build(t, ".")
	for name, database := range map[string]newDatabase{"SQLite": sqlite, "PostgreSQL": startPostgres(t)} {
		for _, s := range stories() {
			t.Run(name+"/"+s.name, func(t *testing.T) {
				t.Parallel()
				if err := s.play(services.newWorld(t, binary, database(t))); err != nil {
					t.Error(err)
				}
			})
		}
		t.Run(name+"/rush", func(t *testing.T) {
			t.Parallel()
			rush(services.newWorld(t, binary, database(t)))
		})
	}

	// Each mutant leaves out a part of the recovery, and the audit must name the harm.
	for _, m := range []struct{ name, file, old, new, story, harm string }{
		{"held orders are not resumed", "recovery.go", "'held', ", "", "sale/after charge", paidWithoutGoods},
		{"a refusal is not refunded", "steps.go", `return "refunding", nil`, `return "rejected", nil`, "sold out/after charge", paidWithoutGoods},
		{"paid orders are refunded", "recovery.go", "func (s *shop) keepInStep(ctx context.Context) {",
			"func (s *shop) keepInStep(ctx context.Context) { s.db.Exec(`UPDATE orders SET state = 'refunding' WHERE state = 'paid'`)",
			"sale/after confirm", goodsWithoutPayment},
		{"the feed skips paid orders", "recovery.go", "('paid', 'confirmed', ", "('confirmed', ", "cancelled/after confirm", paidWithoutGoods},
	} {
		t.Run("mutant/"+m.name, func(t *testing.T) {
			t.Parallel()
			s := stories()[slices.IndexFunc(stories(), func(s story) bool { return s.name == m.story })]
			err := s.play(services.newWorld(t, buildMutant(t, m.file, m.old, m.new), sqlite(t)))
			if err == nil || !strings.Contains(err.Error(), m.harm) {
				t.Errorf("got %v, want %q", err, m.harm)
			}
		})
	}
}

// rush sends 30 concurrent orders for 10 units to a shop that is killed again and again. Each buyer retries after each restart.
func rush(w *world) {
	const buyers, units = 30, 10
	w.createStock(longHold, units)
	sendAll := func(shop *life) {
		for i := range buyers {
			shop.order(fmt.Sprint(i), "visa")
		}
	}
	for _, call := range []string{"hold", "charge", "confirm"} {
		shop := w.startShop(trap{call: call, moment: afterEffect})
		sendAll(shop)
		shop.awaitDeath()
	}
	shop := w.startShop(trap{})
	sendAll(shop)
	shop.buyers.Wait() // a second instance starts beside this one
	if err := w.recoverTo(map[string]int{"confirmed": units, "rejected": buyers - units}); err != nil {
		w.t.Error(err)
	}
}

// TestGuideShowsThisCode checks that each block of Go and SQL in the guide is a part of these files.
func TestGuideShowsThisCode(t *testing.T) {
	source := schema + string(must(os.ReadFile("steps.go"))) + string(must(os.ReadFile("recovery.go")))
	page := string(must(os.ReadFile("../../../docs/guides/own-database.md")))
	blocks := regexp.MustCompile("(?s)```(?:go|sql)\n(.*?)```").FindAllStringSubmatch(page, -1)
	if len(blocks) == 0 {
		t.Error("the guide shows no code")
	}
	for _, block := range blocks {
		if !strings.Contains(source, block[1]) {
			t.Errorf("the shop does not have this code of the guide:\n%s", block[1])
		}
	}
}
