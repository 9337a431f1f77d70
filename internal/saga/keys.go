package saga

import (
	"strconv"
	"strings"

	"github.com/usherhq/usher/shard"
)

// This file derives the idempotency keys of the calls to a payment provider, so that a call that is made twice has one effect. A
// "charge" is one attempt to pay a hold. The keys of its capture, void and refunds all begin with its key.

// ChargeKey returns the provider's key for a hold's attempt to pay; try 0 is the first attempt.
func ChargeKey(hold string, try uint32) string {
	if try == 0 {
		return hold
	}
	return hold + "." + strconv.FormatUint(uint64(try), 10)
}

// ParseChargeKey reverses ChargeKey. ok is false for any other text.
func ParseChargeKey(key string) (hold string, try uint32, ok bool) {
	hold, no, several := strings.Cut(key, ".")
	if !several {
		return hold, 0, hold != ""
	}
	n, err := strconv.ParseUint(no, 10, 32)
	return hold, uint32(n), err == nil && hold != "" && ChargeKey(hold, uint32(n)) == key
}

func captureKey(charge string) string { return charge + ":capture" }

func voidKey(charge string) string { return charge + ":void" }

// ParseRefundKey extracts from a refund's key the amount that had been refunded before it. ok is false for any other
// key.
func ParseRefundKey(key string) (returned int64, ok bool) {
	_, rest, ok := strings.Cut(key, ":refund:")
	digits, _, _ := strings.Cut(rest, ":") // the key may continue with the refund's own amount
	returned, err := strconv.ParseInt(digits, 10, 64)
	return returned, ok && err == nil && returned >= 0
}

// refundKey identifies each refund of a payment by the amount refunded before it.
func refundKey(charge string, c *shard.CheckoutInfo) string {
	return charge + ":refund:" + strconv.FormatInt(c.Returned, 10)
}
