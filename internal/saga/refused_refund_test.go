package saga_test

import (
	"testing"
	"time"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/shard"
)

// TestRefusedRefundIsRetriedSlowly: Stripe refuses every refund after 180 days.
func TestRefusedRefundIsRetriedSlowly(t *testing.T) {
	t.Parallel()
	taken := record(shard.CheckoutUnwinding)
	taken.Taken = true
	for name, tt := range map[string]struct {
		c              *shard.CheckoutInfo
		lookup, refund saga.Answer
	}{
		"a part":             {record(shard.CheckoutRefunding), paid(payment.Captured, 1000), rejected},
		"everything":         {taken, paid(payment.Captured, 0), rejected},
		"an unknown payment": {record(shard.CheckoutRefunding), unknown, unknown},
		"a failed refund":    {record(shard.CheckoutRefunding), paid(payment.Captured, 1000), refundFailed},
	} {
		c := tt.c
		m := saga.New()
		calls := 0
		reports := 0
		var lookedUp time.Duration
		for now := (saga.Times{Jitter: 0.5}); now.Run < 24*time.Hour; now.Run = max(now.Run, m.At) {
			step := saga.Next(hold, c, &m, now)
			answer := tt.refund
			if step.Ask == saga.Lookup {
				answer = tt.lookup
				lookedUp = now.Run
			} else if now.Run-lookedUp > time.Second {
				t.Fatalf("%s: a refund is sent %v after the last lookup", name, now.Run-lookedUp)
			}
			saga.JudgeAnswer(c, &m, step, answer, now)
			calls++
			if report, due := saga.RefundReport(c, &m); due {
				reports++
				c.RefundRefused = report.Word == shard.ReportRefundRefused && report.Step == c.Returned && now.Run < time.Second
			}
		}
		if calls > 80 || reports != 1 || !c.RefundRefused || !saga.RetriesRefund(c, &m) {
			t.Errorf("%s: %d calls and %d reports in a day, and the record is %+v", name, calls, reports, c)
		}
	}
}

// TestRefusalEndsWhenTheRefundIsAccepted: a new leader must not take the refusal back merely because it has not seen one.
func TestRefusalEndsWhenTheRefundIsAccepted(t *testing.T) {
	t.Parallel()
	c := record(shard.CheckoutRefunding)
	m := saga.New()
	c.RefundRefused = true
	saga.JudgeAnswer(c, &m, saga.Next(hold, c, &m, saga.Times{}), paid(payment.Captured, 1000), saga.Times{})
	if report, due := saga.RefundReport(c, &m); due {
		t.Errorf("after a lookup, %+v is due", report)
	}
	saga.JudgeAnswer(c, &m, saga.Next(hold, c, &m, saga.Times{}), returning(1000, 1500), saga.Times{})
	if report, due := saga.RefundReport(c, &m); !due || report.Word != shard.ReportRefundAccepted {
		t.Errorf("after the refund, %+v is due: %v", report, due)
	}
}
