//go:build linux

package load

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/internal/process"
)

// Drop is a workload in which a shop's backend sells counted stock, as a [Backend] sells seats. Each buyer holds a basket of one to
// three units, and confirms it. Half of all units are of item 0. Nothing sells out.
type Drop struct {
	// Buyers ends the measurement early once all are served. A stock takes the units of at most 900,000.
	Buyers int
	// Callers is the number of goroutines. Each serves Batch buyers at a time.
	Callers, Batch int
}

const dropItems = 20

var itemNames = func() (names [dropItems]string) {
	for item := range names {
		names[item] = fmt.Sprint("air.", 30+item)
	}
	return names
}()

// line is a part of a basket, whose lines are in the order of their items.
type line struct{ item, quantity int }

type units [dropItems]int

// levels is what one server stores. Units that are only held are in neither count.
type levels struct{ free, sold units }

// stockShop is a system under test that has its stock. It leaves shop.free and shop.booked nil.
type stockShop struct {
	shop
	copies int // the servers that store the stock
	levels func(ctx context.Context, server int) (levels, error)
}

// stockSystem starts servers with the given stock. They, and its connections, last until ctx ends.
type stockSystem func(ctx context.Context, lab *process.Lab, stock units) (stockShop, error)

func (d Drop) load(name string, open stockSystem, programs ...string) *Load {
	measure := func(ctx context.Context, lab *process.Lab, duration time.Duration) (Figures, error) {
		claims := d.claims()
		stock := demand(claims)
		s, err := open(ctx, lab, stock)
		if err != nil {
			return Figures{}, err
		}
		f, responses, err := Backend{Callers: d.Callers, Batch: d.Batch}.run(ctx, lab, s.shop, claims, duration)
		if err != nil {
			return Figures{}, err
		}
		return f, s.audit(ctx, stock, claims, responses)
	}
	return &Load{Name: name, Programs: programs, measure: measure}
}

// claims returns the same baskets at every call.
func (d Drop) claims() []claim {
	random := rand.New(rand.NewPCG(1, 2))
	claims := make([]claim, d.Buyers)
	for i := range claims {
		var wanted units
		for range 1 + random.IntN(3) {
			if random.IntN(2) == 0 {
				wanted[0]++
			} else {
				wanted[1+random.IntN(dropItems-1)]++
			}
		}
		c := &claims[i]
		c.holder, c.key = buyer.Names(i)
		for item, quantity := range wanted {
			if quantity > 0 {
				c.basket = append(c.basket, line{item, quantity})
			}
		}
	}
	return claims
}

func demand(claims []claim) (sum units) {
	for i := range claims {
		for _, l := range claims[i].basket {
			sum[l.item] += l.quantity
		}
	}
	return sum
}

// audit checks that every server has sold exactly the baskets that got a response, and that the rest is free.
func (s stockShop) audit(ctx context.Context, stock units, claims []claim, responses []response) error {
	if err := checkOwnBookings(responses); err != nil {
		return err
	}
	want := levels{sold: demand(claims[:len(responses)])}
	for item := range stock {
		want.free[item] = stock[item] - want.sold[item]
	}
	for server := range s.copies {
		err := process.Await(ctx, fmt.Sprint("server ", server+1), func(ctx context.Context) error {
			got, err := s.levels(ctx, server)
			if err == nil && got != want {
				err = fmt.Errorf("the levels are %+v, but the sales add up to %+v", got, want)
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}
