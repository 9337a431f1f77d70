package client_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/usherhq/usher/transport/client"
)

func Example() {
	ctx := context.Background()
	usher, err := client.New(client.Config{Server: server, Key: adminKey})
	if err != nil {
		log.Fatal(err)
	}
	hold, err := usher.Reserve(ctx, client.HoldRequest{EventID: "hall:2030-05-01", SeatIDs: []string{"A-1-1", "A-1-2"}, HolderID: "ada"})
	if err != nil {
		log.Fatal(err)
	}
	order := client.BookRequest{HoldID: hold.HoldID, Payment: client.PaymentRequest{Method: "sandbox"}}
	booking, paying, err := usher.Book(ctx, order, client.IdempotencyKey("order-4711"))
	if err != nil || paying != nil {
		log.Fatal(err, paying)
	}
	fmt.Println(booking.SeatIDs, *booking.Amount)
	// Output: [A-1-1 A-1-2] {5000 EUR}
}

func ExampleError() {
	ctx := context.Background()
	for _, holder := range []string{"bob", "eve"} {
		_, err := usher.Reserve(ctx, client.HoldRequest{EventID: "hall:2030-05-01", SeatIDs: []string{"A-1-3"}, HolderID: holder})
		if e := (*client.Error)(nil); errors.As(err, &e) && e.Code == "seats_unavailable" {
			fmt.Println(holder, "is too late for", e.Conflicts[0].SeatID)
		} else if err != nil {
			log.Fatal(err)
		}
	}
	// Output: eve is too late for A-1-3
}
