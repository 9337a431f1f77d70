package mailing

import (
	"testing"

	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard/network"
)

func TestFreeBookingIsNotCountedOnceItIsPaidFor(t *testing.T) {
	var b booking
	b.log.Mark = network.NewMark(7, false)
	if b.causedBy(mail.OrderChanged) != b.log.Mark {
		t.Error("the mail of a free booking is not counted")
	}
	b.order.Amount = &payment.Money{Amount: 500, Currency: "EUR"}
	if b.causedBy(mail.OrderChanged) != 0 {
		t.Error("the mail of a paid booking is counted")
	}
}
