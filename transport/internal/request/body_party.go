package request

import "github.com/usherhq/usher/engine"

func SeatRequest(body *Fields) *engine.SeatRequest {
	r := Party(body, engine.MaxRequestQuantity)
	r.Types = readTypeCounts(body)
	_ = body.Done()
	return &r
}

func Party(body *Fields, maxQuantity int64) engine.SeatRequest {
	wanted := engine.SeatRequest{
		Quantity:   int(body.Integer("quantity", 1, maxQuantity)),
		Accessible: int(body.OptionalInteger("accessible", 0, maxQuantity)),
		Companion:  int(body.OptionalInteger("companion", 0, maxQuantity)),
	}

	// Requests say "adjacent", and responses the opposite, "apart". Both are accepted, so that a client can send a response back.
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
