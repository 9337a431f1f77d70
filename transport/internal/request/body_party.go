package request

import "github.com/usherhq/usher/engine"

// This file decodes what a party, the people of one claim, asks for while waiting for seats. A Fields is a JSON object whose fields
// are read by name. It records the first error instead of returning it, and the caller checks once with Done.

// SeatRequest reads an object that says what a buyer in a waiting room wants.
func SeatRequest(body *Fields) *engine.SeatRequest {
	r := Party(body, engine.MaxRequestQuantity)
	r.Types = readTypeCounts(body)
	_ = body.Done() // the whole body's Done returns this error too
	return &r
}

// Party reads the criteria that waiting rooms and waiting lists share, without the ticket types.
func Party(body *Fields, maxQuantity int64) engine.SeatRequest {
	wanted := engine.SeatRequest{
		Quantity:   int(body.Integer("quantity", 1, maxQuantity)),
		Accessible: int(body.OptionalInteger("accessible", 0, maxQuantity)),
		Companion:  int(body.OptionalInteger("companion", 0, maxQuantity)),
	}

	// Requests say "adjacent", and responses say the opposite, "apart". Both are accepted, so that a client can send a response
	// back, but they must agree. By default the seats are adjacent.
	hasBoth := body.Has("adjacent") && body.Has("apart")
	adjacent := body.Flag("adjacent", true)
	wanted.Apart = body.Flag("apart", !adjacent)
	if hasBoth && wanted.Apart == adjacent {
		body.Refuse("apart", "contradicts adjacent: give only one of them")
	}
	if body.Has("categories") {
		body.AtMost("categories", engine.MaxRequestCategories)
		wanted.Categories = body.Texts("categories")
	}
	if body.Has("max_price") {
		price := body.Object("max_price")
		wanted.MaxPrice = new(Money(price))
		_ = price.Done()
	}
	return wanted
}
