package saga_test

import (
	"testing"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/shard"
)

// TestRefusedCaptureIsAlarming: the booking stands, but its payment was refused.
func TestRefusedCaptureIsAlarming(t *testing.T) {
	t.Parallel()
	c := record(shard.CheckoutBooked)
	m := saga.Fresh()
	saga.JudgeAnswer(c, &m, saga.Next(hold, c, &m, saga.Times{}), rejected, saga.Times{})
	v := saga.JudgeAnswer(c, &m, saga.Next(hold, c, &m, saga.Times{}), paid(payment.Authorized, 0), saga.Times{})
	if v.Alarm == "" || v.Why == nil || v.Settled {
		t.Errorf("%+v", v)
	}
}

// TestUnknownPaymentIsAlarming: an alarm is also raised if another call has failed before.
func TestUnknownPaymentIsAlarming(t *testing.T) {
	t.Parallel()
	for _, st := range []shard.CheckoutState{shard.CheckoutBooked, shard.CheckoutRefunding} {
		c := record(st)
		m := saga.Fresh()
		now := saga.Times{}
		alarmed := false
		for _, a := range []saga.Answer{timeout, unknown, unknown, unknown, unknown} {
			v := saga.JudgeAnswer(c, &m, saga.Next(hold, c, &m, now), a, now)
			alarmed = alarmed || v.Alarm != ""
			now.Run = max(now.Run, m.At)
		}
		if !alarmed {
			t.Errorf("state %d: nobody is told", st)
		}
	}
}
