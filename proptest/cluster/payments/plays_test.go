//go:build slow && !race

package payments

import (
	"fmt"

	"github.com/usherhq/usher/internal/fakestripe"
)

// paying returns a step that kills at a call of a plain checkout.
func paying(at moment, op fakestripe.Op, card string, answered bool) func(*killStage) *checkoutCase {
	return func(s *killStage) *checkoutCase {
		d := s.hold(2, 600)
		tr := s.provider.trap(at, op, d.hold)
		d.pay(card)
		s.killIn(d, tr, answered)
		return d
	}
}

func (s *killStage) killIn(d *checkoutCase, tr *trap, answered bool) {
	s.t.Helper()
	if answered {
		s.killAfterAnswer(d, tr)
	} else {
		s.killAt(d, tr)
	}
}

// stepAsked kills while the buyer is on their bank's page.
func (s *killStage) stepAsked() *checkoutCase {
	d := s.hold(2, 600)
	d.pay("pm_card_authenticationRequired")
	<-d.paid
	if d.err != nil || d.answer.Status != 202 {
		s.t.Fatalf("a buyer whose bank asks for more: %d %s, %v", d.answer.Status, d.answer.Body, d.err)
	}
	s.kill(d)
	s.revive()
	if err := s.provider.Authenticate(s.provider.ofHold(d.hold)[0].ID, true); err != nil {
		s.t.Fatal(err)
	}
	return d
}

// leaving returns a step in which the buyer releases the hold after the money was reserved, but before the node knows
// that. It kills at the void.
func leaving(at moment, answered bool) func(*killStage) *checkoutCase {
	return func(s *killStage) *checkoutCase {
		d := s.hold(2, 600)
		held, tr := s.provider.trap(after, fakestripe.Confirm, d.hold), s.provider.trap(at, fakestripe.Cancel, d.hold)
		d.pay(visa)
		held.wait(s.t)
		d.release()
		s.killIn(d, tr, answered)
		held.open(fakestripe.Drop)
		return d
	}
}

// brief returns a case whose authorization hangs in a trap. Its hold is as short as this machine allows:
// if a hold expires before the payment starts, brief takes a longer one.
func (s *killStage) brief() (*checkoutCase, *trap) {
	s.t.Helper()
	d := s.hold(2, 1)
	for ttl := 2; ; ttl *= 2 {
		asked := s.provider.trap(before, fakestripe.Confirm, d.hold)
		d.pay(visa)
		select {
		case <-asked.hit:
			return d, asked
		case <-d.paid:
			if ttl > 16 {
				s.t.Fatalf("a hold of %d s ran out before it was paid: %d %s, %v", ttl/2, d.answer.Status, d.answer.Body, d.err)
			}
			d = s.holdOf(d.event, d.seats, ttl)
		}
	}
}

// late returns a step in which the provider is silent until the hold has expired, and authorizes after the kill. If sold is
// set, another buyer has bought the seats by then.
func late(sold bool) func(*killStage) *checkoutCase {
	return func(s *killStage) *checkoutCase {
		d, asked := s.brief()
		silent := s.provider.freeze(d.hold)
		d.awaitExpiry()
		if sold {
			s.sellTo(d)
		}
		s.kill(d)
		asked.open(fakestripe.None)
		s.c.Eventually(func() error {
			if got := money(s.provider.ofHold(d.hold)[0]); got != "requires_capture" {
				return fmt.Errorf("the payment is %s", got)
			}
			return nil
		})
		s.revive()
		s.provider.thaw(silent)
		return d
	}
}

// sellTo sells the seats of an expired hold to another buyer.
func (s *killStage) sellTo(d *checkoutCase) {
	s.t.Helper()
	other := s.holdOf(d.event, d.seats, 600)
	other.pay(visa)
	<-other.paid
	if other.err != nil || other.answer.Status != 201 {
		s.t.Fatalf("seats of a hold that has run out: %d %s, %v", other.answer.Status, other.answer.Body, other.err)
	}
}

// expiring returns a step in which the provider never authorizes, and the hold expires. It kills at the void.
func expiring(at moment) func(*killStage) *checkoutCase {
	return func(s *killStage) *checkoutCase {
		d, asked := s.brief()
		tr := s.provider.trap(at, fakestripe.Cancel, d.hold)
		d.awaitExpiry()
		s.killAt(d, tr)
		asked.open(fakestripe.Drop)
		return d
	}
}

// uncaptured returns a step that cancels a booking whose capture hangs, and kills at the void.
func uncaptured(at moment) func(*killStage) *checkoutCase {
	return func(s *killStage) *checkoutCase {
		d := s.hold(2, 600)
		asked, tr := s.provider.trap(before, fakestripe.Capture, d.hold), s.provider.trap(at, fakestripe.Cancel, d.hold)
		d.pay(visa)
		asked.wait(s.t)
		<-d.paid
		d.findBooking()
		d.cancel()
		s.killAt(d, tr)
		asked.open(fakestripe.Drop)
		return d
	}
}

// cancelling returns a step that kills at the refund of a booking, or of one of its seats.
func cancelling(at moment, one, answered bool) func(*killStage) *checkoutCase {
	return func(s *killStage) *checkoutCase {
		d := s.sell(2)
		tr := s.provider.trap(at, fakestripe.Refund, d.hold)
		if one {
			d.cancel(d.seats[0])
		} else {
			d.cancel()
		}
		s.killIn(d, tr, answered)
		return d
	}
}

// stepTwice kills while the refund of one seat is in progress and the refund of the other waits for it.
func (s *killStage) stepTwice() *checkoutCase {
	d := s.sell(2)
	tr := s.provider.trap(after, fakestripe.Refund, d.hold)
	d.cancel(d.seats[0])
	tr.wait(s.t)
	d.cancel(d.seats[1])
	s.c.Eventually(func() error {
		b, err := d.booking()
		if err == nil && b.Status != "cancelled" {
			err = fmt.Errorf("the booking is %+v", b)
		}
		return err
	})
	s.killAt(d, tr)
	return d
}

// inWebhook returns a step that kills a node while it handles a webhook about a call that has no response yet.
func inWebhook(at moment, answered bool) func(*killStage) *checkoutCase {
	return func(s *killStage) *checkoutCase {
		d := s.hold(2, 600)
		s.provider.noticeAlways.Store(d.hold, true)
		s.provider.node.Store(s.leader(d))
		confirmed, tr := s.provider.trap(after, fakestripe.Confirm, d.hold), s.provider.trap(at, fakestripe.Retrieve, d.hold)
		d.pay(visa)
		s.killIn(d, tr, answered)
		confirmed.open(fakestripe.Drop)
		return d
	}
}
