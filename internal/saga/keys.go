package saga

import (
	"strconv"
	"strings"

	"github.com/usherhq/usher/shard"
)

// ChargeKey returns the provider's idempotency key for a hold's attempt to pay, counted from 0. The keys of its capture, void and
// refunds begin with it.
func ChargeKey(hold string, try uint32) string {
	if try == 0 {
		return hold
	}
	return hold + "." + strconv.FormatUint(uint64(try), 10)
}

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

// ParseRefundKey returns the amount that had been refunded before the refund with this key.
func ParseRefundKey(key string) (returned int64, ok bool) {
	_, rest, ok := strings.Cut(key, ":refund:")
	digits, _, _ := strings.Cut(rest, ":")
	returned, err := strconv.ParseInt(digits, 10, 64)
	return returned, ok && err == nil && returned >= 0
}

// refundKey identifies each refund of a payment by the amount refunded before it.
func refundKey(charge string, c *shard.CheckoutInfo) string {
	return charge + ":refund:" + strconv.FormatInt(c.Returned, 10)
}
