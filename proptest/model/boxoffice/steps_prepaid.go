package boxoffice

import (
	"bytes"
	"errors"
	"fmt"
	"reflect"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// prepay pays a hold with money that was already taken. A retry and a rival's payment follow, and must change nothing.
func (h *House) prepay(order *boxoffice.PayOrder) error {
	if h.Keys%3 == 0 {
		if err := h.failToPay(order.Pay); err != nil {
			return err
		}
	}
	_, triedBefore := h.First.State.CheckoutOf(0, order.Pay.Hold)
	money := &payment{id: fmt.Sprint("pay", len(h.provider.payments)), captured: order.Pay.Amount}
	c := &boxoffice.PayPrepaid{PayOrder: *order, Payment: []byte(money.id), FirstTryOnly: h.Keys%2 == 0}
	books := !triedBefore || !c.FirstTryOnly
	out, err := h.applyPrepaid(c, books)
	if err != nil {
		return err
	}

	// The provider learns of the money here, or else when it is asked about the open checkout.
	rejection := shard.ErrPaymentOpen
	if books {
		rejection = inventory.ErrAlreadyBooked
		money.checkout = h.event().Booking(out.Number).Checkout
		h.provider.payments = append(h.provider.payments, money)
	}
	switch {
	case !books:
		h.Seen["prepaid left to the driver"]++
	case triedBefore:
		h.Seen["prepaid after a failure"]++
	default:
		h.Seen["prepaid"]++
	}

	digest := h.First.Digest()
	again, err := h.must(command.Envelope{Cmd: c})
	if err != nil {
		return err
	}
	rival := *c
	rival.Pay.Key.Hash[len(rival.Pay.Key.Hash)-1] = 1 // NewKey leaves this byte zero
	if _, _, err := h.expect(rejection, &rival); err != nil {
		return err
	}
	if !again.Replayed || again.Number != out.Number || h.First.Digest() != digest {
		return fmt.Errorf("%+v has returned %+v, and its retry returns %+v, or has an effect", *c, out, again)
	}
	return h.follow()
}

func (h *House) failToPay(pay shard.Pay) error {
	pay.Key = h.NewKey()
	begun, err := h.must(command.Envelope{Cmd: &pay})
	if err == nil {
		_, err = h.must(command.Envelope{Cmd: &shard.Settle{Checkout: begun.Number, Word: shard.ReportFailed}})
	}
	return err
}

// applyPrepaid checks that c has the result and effect of its PayOrder, followed by a Settle if books is set.
func (h *House) applyPrepaid(c *boxoffice.PayPrepaid, books bool) (shard.Result, error) {
	reference, err := h.copyOfGroup()
	if err != nil {
		return shard.Result{}, err
	}
	want, err := reference.Expect(h.now, nil, &c.PayOrder)
	if err == nil && books {
		captured := shard.Settle{Checkout: want.Number, Word: shard.ReportCaptured, Payment: c.Payment, Amount: c.Pay.Amount, Currency: c.Pay.Currency}
		want, err = reference.Expect(h.now, nil, &captured)
	}
	if err != nil {
		return want, err
	}

	got, err := h.Expect(h.now, nil, c)
	switch {
	case err != nil:
		return got, err
	case !reflect.DeepEqual(got, want):
		return got, fmt.Errorf("%+v returns %+v, and its two commands return %+v", *c, got, want)
	case h.First.Digest() != reference.First.Digest():
		return got, fmt.Errorf("%+v leaves another state than its two commands", *c)
	}
	return got, h.finishRound()
}

func (h *House) copyOfGroup() (*twins[*machine.Seats], error) {
	var snapshot bytes.Buffer
	if _, err := h.First.Freeze().WriteTo(&snapshot); err != nil {
		return nil, err
	}
	copied := newTwins(machine.NewSeats(), machine.NewSeats)
	return copied, errors.Join(copied.First.Restore(bytes.NewReader(snapshot.Bytes())), copied.Second.Restore(&snapshot))
}
