package saga_test

import (
	"errors"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/shard"
)

// returning is the response for a captured payment of 50.00 with a part refunded and a part in
// flight.
func returning(refunded, onItsWay int64) saga.Answer {
	a := paid(payment.Captured, refunded)
	a.Payment.Returning = onItsWay
	return a
}

var (
	refundFailed = failed(&payment.RefundFailedError{Refund: "re_1", Amount: payment.Money{Amount: 1500, Currency: "EUR"}, Reason: "closed account"})
	notDone      = failed(&payment.NotDoneError{Err: errors.New("too many requests")})
)

// TestRefundsTakeTheirTime: money counts as refunded only once it has arrived.
func TestRefundsTakeTheirTime(t *testing.T) {
	t.Parallel()
	taken := record(shard.CheckoutUnwinding)
	taken.Taken = true
	for name, tt := range map[string]struct {
		c     *shard.CheckoutInfo
		doubt bool
		turns []turn
	}{
		"a part": {c: record(shard.CheckoutRefunding), turns: []turn{
			{saga.Refund, returning(1000, 1500), 0, true}, {saga.Lookup, returning(1000, 1500), 0, true}, {saga.Lookup, paid(payment.Captured, 2500), shard.ReportRefunded, false},
		}},
		"a part, taken over": {c: record(shard.CheckoutRefunding), doubt: true, turns: []turn{
			{saga.Lookup, returning(1000, 1500), 0, true}, {saga.Lookup, paid(payment.Captured, 2500), shard.ReportRefunded, false},
		}},
		"a part, beside another refund that people made": {c: record(shard.CheckoutRefunding), turns: []turn{
			{saga.Refund, returning(2500, 500), shard.ReportRefunded, false},
		}},
		"a part, while only another refund is on its way": {c: record(shard.CheckoutRefunding), doubt: true, turns: []turn{
			{saga.Lookup, returning(1000, 500), 0, false}, {saga.Refund, returning(1000, 2000), 0, true},
		}},
		"everything": {c: taken, turns: []turn{
			{saga.Lookup, paid(payment.Captured, 0), 0, false}, {saga.Refund, returning(0, 5000), 0, true}, {saga.Lookup, paid(payment.Refunded, 5000), shard.ReportRefunded, false},
		}},
		"everything, taken over": {c: taken, doubt: true, turns: []turn{{saga.Lookup, returning(0, 5000), 0, true}, {saga.Lookup, returning(0, 5000), 0, true}}},
		"fails on its way": {c: record(shard.CheckoutRefunding), turns: []turn{
			{saga.Refund, returning(1000, 1500), 0, true}, {saga.Lookup, paid(payment.Captured, 1000), 0, false}, {saga.Refund, refundFailed, 0, true},
			{saga.Lookup, paid(payment.Captured, 1000), 0, true}, {saga.Lookup, paid(payment.Captured, 2500), shard.ReportRefunded, false},
		}},
		"failed before, taken over": {c: taken, doubt: true, turns: []turn{
			{saga.Lookup, paid(payment.Captured, 0), 0, false}, {saga.Refund, refundFailed, 0, true}, {saga.Lookup, paid(payment.Captured, 0), 0, true}, {saga.Lookup, paid(payment.Captured, 0), 0, true},
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := saga.Fresh()
			if tt.doubt {
				m = saga.New()
			}
			converse(t, tt.c, &m, 0, tt.turns)
		})
	}
}

// TestFailedRefundsReachPeople: a failed refund raises an alarm, and one that is in flight does
// not.
func TestFailedRefundsReachPeople(t *testing.T) {
	t.Parallel()
	c := record(shard.CheckoutRefunding)
	m := saga.Fresh()
	v := saga.JudgeAnswer(c, &m, saga.Next(hold, c, &m, saga.Times{}), returning(1000, 1500), saga.Times{})
	if v.Alarm != "" || !m.OnItsWay || m.Stuck != "" {
		t.Errorf("on its way: %+v, %+v", v, m)
	}
	now := saga.Times{Run: m.At}
	stuck := returning(1000, 1500)
	stuck.Payment.Stuck = "the balance is too low"
	saga.JudgeAnswer(c, &m, saga.Next(hold, c, &m, now), stuck, now)
	if m.Stuck != stuck.Payment.Stuck {
		t.Errorf("stuck: %+v", m)
	}
	now.Run = m.At
	saga.JudgeAnswer(c, &m, saga.Next(hold, c, &m, now), paid(payment.Captured, 1000), now)
	v = saga.JudgeAnswer(c, &m, saga.Next(hold, c, &m, now), refundFailed, now)
	var why *payment.RefundFailedError
	if v.Alarm == "" || !errors.As(v.Why, &why) || m.OnItsWay {
		t.Errorf("failed: %+v, %+v", v, m)
	}
}

// TestABankIsNotHurried: a refund in flight is looked up after a minute, and later only every two
// hours, because it may take weeks.
func TestABankIsNotHurried(t *testing.T) {
	t.Parallel()
	c := record(shard.CheckoutRefunding)
	m := saga.Fresh()
	now := saga.Times{Jitter: 0.999}
	looks := 0
	for month := 30 * 24 * time.Hour; now.Run < month; now.Run = max(now.Run+1, m.At) {
		if s := saga.Next(hold, c, &m, now); s.Ask != saga.None {
			saga.JudgeAnswer(c, &m, s, returning(1000, 1500), now)
			looks++
			if looks == 1 && m.At-now.Run > time.Minute {
				t.Errorf("first looked up after %v", m.At-now.Run)
			}
		}
	}
	if looks > 500 {
		t.Errorf("%d calls in a month", looks)
	}
}

// TestEndedByHandIsNotGivenBackTwice: staff returned 10.00 in another way and reported that. The
// provider does not know. The response to the next refund was lost, so less has gone back at the
// provider than the log expects. The same refund must be requested again, under the same key.
func TestEndedByHandIsNotGivenBackTwice(t *testing.T) {
	t.Parallel()
	c := record(shard.CheckoutRefunding)
	c.Refunding = 4000
	m := saga.New()
	saga.JudgeAnswer(c, &m, saga.Next(hold, c, &m, saga.Times{}), paid(payment.Captured, 4000), saga.Times{})
	if s := saga.Next(hold, c, &m, saga.Times{}); s.Ask != saga.Refund || s.Call.Key != hold+":refund:1000" || s.Call.Amount.Amount != 4000 {
		t.Errorf("%v %+v", s.Ask, s.Call)
	}
}

// TestBusyProvidersAreLeftAlone: after a BusyError the payment is looked up, but not before the
// provider allows it.
func TestBusyProvidersAreLeftAlone(t *testing.T) {
	t.Parallel()
	c := record(shard.CheckoutBooked)
	m := saga.Fresh()
	busy := failed(&payment.BusyError{After: time.Minute, Err: errors.New("503")})
	saga.JudgeAnswer(c, &m, saga.Next(hold, c, &m, saga.Times{}), busy, saga.Times{})
	if m.At < time.Minute || m.At > 2*time.Minute {
		t.Errorf("told to wait a minute, waits %v", m.At)
	}
	if s := saga.Next(hold, c, &m, saga.Times{Run: m.At}); s.Ask != saga.Lookup {
		t.Errorf("then %v", s.Ask)
	}
}

// TestWhatWasNotDoneIsDoneAgain: after a NotDoneError the same call is repeated without a look-up,
// and not before the provider allows it.
func TestWhatWasNotDoneIsDoneAgain(t *testing.T) {
	t.Parallel()
	for _, st := range []shard.CheckoutState{shard.CheckoutPaying, shard.CheckoutBooked, shard.CheckoutRefunding, shard.CheckoutUnwinding} {
		c := record(st)
		m := saga.Fresh()
		first := saga.Next(hold, c, &m, saga.Times{})
		if v := saga.JudgeAnswer(c, &m, first, notDone, saga.Times{}); v.Settled || v.Alarm != "" {
			t.Errorf("state %d: %+v", st, v)
		}
		told := failed(&payment.NotDoneError{After: time.Minute, Err: errors.New("later")})
		for range 2 {
			now := saga.Times{Run: m.At}
			if s := saga.Next(hold, c, &m, now); s.Ask != first.Ask || s.Call.Key != first.Call.Key {
				t.Errorf("state %d: %v, then %v", st, first.Ask, s.Ask)
			}
			saga.JudgeAnswer(c, &m, first, told, now)
			if wait := m.At - now.Run; wait < time.Minute || wait > 2*time.Minute {
				t.Errorf("state %d: told to wait a minute, waits %v", st, wait)
			}
		}
		if m.Doubt {
			t.Errorf("state %d: nothing was done, and there is doubt", st)
		}
	}
}
