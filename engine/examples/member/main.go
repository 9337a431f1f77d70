// Command member is an example of a shop with Usher built in. Three processes started with the same -join form one cluster and
// sell the same hall, without a separate server.
//
//	go run ./engine/examples/member -id a -dir /tmp/a -listen 127.0.0.1:7001 -join 127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003
//	go run ./engine/examples/member -id b -dir /tmp/b -listen 127.0.0.1:7002 -join 127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003
//	go run ./engine/examples/member -id c -dir /tmp/c -listen 127.0.0.1:7003 -join 127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003
//
// Run each command in its own terminal. Each process tries to hold every seat and prints how many it got, 200 in all. It then
// keeps running, because the cluster needs its vote, until Ctrl-C or the end of its input.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"os/signal"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

func main() {
	id := flag.String("id", "", "name of this node in the cluster")
	dir := flag.String("dir", "", "data directory of this node")
	listen := flag.String("listen", "", "address at which the other nodes reach this one, as host:port")
	join := flag.String("join", "", "addresses of all three nodes, separated by commas")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, *id, *dir, *listen, strings.Split(*join, ",")); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, id, dir, listen string, join []string) (err error) {
	opening, cancel := context.WithTimeout(ctx, time.Minute) // Open waits for the other nodes
	defer cancel()
	e, err := engine.Open(opening, engine.Config{
		Dir:    dir,
		Groups: 2,
		Cluster: &engine.Cluster{
			NodeID: id, Listen: listen, Join: join, BootstrapExpect: len(join),
			Insecure: true, // only for loopback addresses; otherwise set TLS
		},
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, e.Close()) }()

	event, err := putOnSale(ctx, e)
	if err != nil {
		return err
	}
	got := 0
	for _, row := range hall().Sections[0].Rows {
		for _, seat := range row.Seats {
			_, err := e.Hold(ctx, engine.HoldRequest{EventID: event, SeatIDs: []string{seat.SeatID}, HolderID: id})
			switch {
			case err == nil:
				got++
			case errors.Is(err, engine.ErrSeatsUnavailable): // another process was faster
			default:
				return err
			}
		}
	}
	fmt.Printf("%s holds %d seats\n", id, got)

	input := make(chan struct{})
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		close(input)
	}()
	select {
	case <-ctx.Done():
		return nil
	case <-input:
		return nil
	case <-e.Done():
		return e.Err()
	}
}

// putOnSale gives all three processes the same event, because they use the same idempotency key.
func putOnSale(ctx context.Context, e *engine.Engine) (string, error) {
	if _, _, err := e.PutChart(ctx, "hall", hall()); err != nil {
		return "", err
	}
	ev, err := e.CreateEvent(ctx, engine.EventSpec{
		VenueID: "hall", EventDate: "2030-01-01", ChartID: "hall", IdempotencyKey: "opening night",
		Prices: map[string]engine.Money{"stalls": {Amount: 2500, Currency: "EUR"}},
	})
	return ev.EventID, err
}

func hall() *chart.Chart {
	c := &chart.Chart{Name: "Hall", Categories: []chart.Category{{Name: "stalls"}}, Sections: []chart.Section{{Name: "Stalls"}}}
	for r := 'A'; r <= 'J'; r++ {
		row := chart.Row{Name: string(r)}
		for n := 1; n <= 20; n++ {
			row.Seats = append(row.Seats, chart.Seat{SeatID: fmt.Sprintf("%c-%d", r, n), Number: fmt.Sprint(n), Category: "stalls"})
		}
		c.Sections[0].Rows = append(c.Sections[0].Rows, row)
	}
	return c
}
