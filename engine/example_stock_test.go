package engine_test

import (
	"context"
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine"
)

// A shop takes a delivery, sells a basket through its own checkout, and takes a part of it back. The strings after ctx are idempotency keys.
func ExampleEngine_Stock() {
	e, _, done := openExample(engine.Config{})
	defer done()
	ctx := context.Background()

	shop := e.Stock("shop") // the first Adjust creates it
	orExit(shop.Adjust(ctx, "delivery-1", engine.Counts{"air.42": 1, "air.43": 2000, "socks": 50}))

	hold := orExit(shop.Hold(ctx, "order-7", "ada", engine.Counts{"air.42": 1, "socks": 2}))
	// Take the payment here.
	sale := orExit(e.Confirm(ctx, engine.ConfirmRequest{HoldID: hold.HoldID, Reference: "order-7"}))

	_, err := shop.Hold(ctx, "order-8", "ben", engine.Counts{"air.42": 1, "socks": 1})
	if short, ok := errors.AsType[*engine.OutOfStockError](err); ok {
		fmt.Println("left:", short.Left)
	}

	orExit(shop.Return(ctx, "return-1", sale.BookingID, engine.Counts{"socks": 1}))
	fmt.Println("socks:", orExit(shop.Levels(ctx))["socks"].Free)
	// Output:
	// left: air.42: 0
	// socks: 49
}
