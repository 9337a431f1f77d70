package saga_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/shard"
)

const hold = "hold_1"

func record(st shard.CheckoutState) *shard.CheckoutInfo {
	c := &shard.CheckoutInfo{Number: 7, State: st, Amount: 5000, Currency: [3]byte{'E', 'U', 'R'}, Method: "m", Until: 1000, Options: []byte(`{}`)}
	switch st {
	case shard.CheckoutPaying, shard.CheckoutLapsed, shard.CheckoutFailed:
	default:
		c.Payment = "pay_1"
	}
	if st == shard.CheckoutRefunding {
		c.Returned = 1000
		c.Refunding = 1500
	}
	return c
}

func paid(s payment.Status, refunded int64) saga.Answer {
	return saga.Answer{Payment: payment.Payment{ID: "pay_1", Status: s, Amount: payment.Money{Amount: 5000, Currency: "EUR"}, Refunded: refunded, Reason: "because"}}
}

func failed(err error) saga.Answer { return saga.Answer{Err: err} }

// turn is one call with its response, and what must follow.
type turn struct {
	ask    saga.Ask
	answer saga.Answer
	word   shard.Report // 0: nothing to settle
	waits  bool         // Next makes no call directly after this
}

var (
	unknown  = failed(payment.ErrUnknownPayment)
	rejected = failed(fmt.Errorf("%w: no", payment.ErrRejected))
	wrong    = failed(payment.ErrWrongState)
	timeout  = failed(context.DeadlineExceeded)
)

// TestConversations: the calls and verdicts for each state, with and without doubt, and for every
// kind of response.
func TestConversations(t *testing.T) {
	t.Parallel()
	taken := record(shard.CheckoutUnwinding)
	taken.Taken = true
	for name, tt := range map[string]struct {
		c     *shard.CheckoutInfo
		doubt bool
		now   int64
		turns []turn
	}{
		"authorized":                   {c: record(shard.CheckoutPaying), turns: []turn{{saga.Authorize, paid(payment.Authorized, 0), shard.ReportAuthorized, false}}},
		"captured at once":             {c: record(shard.CheckoutPaying), turns: []turn{{saga.Authorize, paid(payment.Captured, 0), shard.ReportCaptured, false}}},
		"declined":                     {c: record(shard.CheckoutPaying), turns: []turn{{saga.Authorize, paid(payment.Declined, 0), shard.ReportDeclined, false}}},
		"voided before":                {c: record(shard.CheckoutPaying), turns: []turn{{saga.Authorize, paid(payment.Voided, 0), shard.ReportVoided, false}}},
		"refunded before":              {c: record(shard.CheckoutPaying), turns: []turn{{saga.Authorize, paid(payment.Refunded, 5000), shard.ReportVoided, false}}},
		"rejected":                     {c: record(shard.CheckoutPaying), turns: []turn{{saga.Authorize, rejected, 0, false}, {saga.Lookup, unknown, shard.ReportFailed, false}}},
		"pending, then authorized":     {c: record(shard.CheckoutPaying), turns: []turn{{saga.Authorize, paid(payment.Pending, 0), 0, true}, {saga.Lookup, paid(payment.Pending, 0), 0, true}, {saga.Lookup, paid(payment.Authorized, 0), shard.ReportAuthorized, false}}},
		"no answer, was made":          {c: record(shard.CheckoutPaying), turns: []turn{{saga.Authorize, timeout, 0, true}, {saga.Lookup, paid(payment.Authorized, 0), shard.ReportAuthorized, false}}},
		"no answer, was not made":      {c: record(shard.CheckoutPaying), turns: []turn{{saga.Authorize, timeout, 0, true}, {saga.Lookup, unknown, 0, false}, {saga.Authorize, paid(payment.Authorized, 0), shard.ReportAuthorized, false}}},
		"no answer, then rejected":     {c: record(shard.CheckoutPaying), turns: []turn{{saga.Authorize, timeout, 0, true}, {saga.Lookup, unknown, 0, false}, {saga.Authorize, rejected, 0, false}, {saga.Lookup, unknown, shard.ReportFailed, false}}},
		"rejected, but it was made":    {c: record(shard.CheckoutPaying), doubt: true, turns: []turn{{saga.Lookup, unknown, 0, false}, {saga.Authorize, rejected, 0, false}, {saga.Lookup, paid(payment.Authorized, 0), shard.ReportAuthorized, false}}},
		"taken over":                   {c: record(shard.CheckoutPaying), doubt: true, turns: []turn{{saga.Lookup, timeout, 0, true}, {saga.Lookup, rejected, 0, true}, {saga.Lookup, paid(payment.Captured, 0), shard.ReportCaptured, false}}},
		"authorize of the unknown":     {c: record(shard.CheckoutPaying), turns: []turn{{saga.Authorize, unknown, 0, true}, {saga.Lookup, paid(payment.Declined, 0), shard.ReportDeclined, false}}},
		"senseless":                    {c: record(shard.CheckoutPaying), turns: []turn{{saga.Authorize, saga.Answer{}, 0, true}, {saga.Lookup, saga.Answer{Payment: payment.Payment{Status: payment.Authorized}}, 0, true}}},
		"capture":                      {c: record(shard.CheckoutBooked), turns: []turn{{saga.Capture, paid(payment.Captured, 0), shard.ReportCaptured, false}}},
		"capture, taken over":          {c: record(shard.CheckoutBooked), doubt: true, turns: []turn{{saga.Lookup, paid(payment.Authorized, 0), 0, false}, {saga.Capture, paid(payment.Captured, 0), shard.ReportCaptured, false}}},
		"capture not answered":         {c: record(shard.CheckoutBooked), turns: []turn{{saga.Capture, timeout, 0, true}, {saga.Lookup, paid(payment.Captured, 0), shard.ReportCaptured, false}}},
		"capture refused, voided":      {c: record(shard.CheckoutBooked), turns: []turn{{saga.Capture, wrong, 0, false}, {saga.Lookup, paid(payment.Voided, 0), shard.ReportUncollected, false}}},
		"capture refused, not voided":  {c: record(shard.CheckoutBooked), turns: []turn{{saga.Capture, rejected, 0, false}, {saga.Lookup, paid(payment.Authorized, 0), 0, true}, {saga.Capture, paid(payment.Captured, 0), shard.ReportCaptured, false}}},
		"capture answers voided":       {c: record(shard.CheckoutBooked), turns: []turn{{saga.Capture, paid(payment.Voided, 0), 0, true}, {saga.Lookup, paid(payment.Declined, 0), shard.ReportUncollected, false}}},
		"captured and given back":      {c: record(shard.CheckoutBooked), doubt: true, turns: []turn{{saga.Lookup, paid(payment.Refunded, 5000), shard.ReportCaptured, false}}},
		"capture of the forgotten":     {c: record(shard.CheckoutBooked), doubt: true, turns: []turn{{saga.Lookup, unknown, 0, false}, {saga.Capture, paid(payment.Captured, 0), shard.ReportCaptured, false}}},
		"capture of nothing":           {c: record(shard.CheckoutBooked), turns: []turn{{saga.Capture, unknown, 0, true}, {saga.Lookup, unknown, 0, false}, {saga.Capture, unknown, 0, true}}},
		"capture of nothing, a day":    {c: record(shard.CheckoutBooked), now: 1000 + 24*3_600_000, turns: []turn{{saga.Capture, unknown, shard.ReportUncollected, false}}},
		"late":                         {c: record(shard.CheckoutLapsed), turns: []turn{{saga.Lookup, paid(payment.Authorized, 0), shard.ReportAuthorized, false}}},
		"late capture":                 {c: record(shard.CheckoutLapsed), turns: []turn{{saga.Lookup, paid(payment.Captured, 0), shard.ReportCaptured, false}}},
		"expired, declined":            {c: record(shard.CheckoutLapsed), turns: []turn{{saga.Lookup, paid(payment.Declined, 0), 0, false}, {saga.Void, paid(payment.Declined, 0), shard.ReportVoided, false}}},
		"expired, pending":             {c: record(shard.CheckoutLapsed), turns: []turn{{saga.Lookup, paid(payment.Pending, 0), 0, false}, {saga.Void, paid(payment.Voided, 0), shard.ReportVoided, false}}},
		"expired, prevented":           {c: record(shard.CheckoutLapsed), turns: []turn{{saga.Lookup, unknown, 0, false}, {saga.Void, paid(payment.Voided, 0), shard.ReportVoided, false}}},
		"expired, comes while voiding": {c: record(shard.CheckoutLapsed), turns: []turn{{saga.Lookup, unknown, 0, false}, {saga.Void, wrong, 0, false}, {saga.Lookup, paid(payment.Captured, 0), shard.ReportCaptured, false}}},
		"expired, refuses forever":     {c: record(shard.CheckoutLapsed), turns: []turn{{saga.Lookup, paid(payment.Pending, 0), 0, false}, {saga.Void, wrong, 0, false}, {saga.Lookup, paid(payment.Pending, 0), 0, true}, {saga.Void, wrong, 0, false}}},
		"expired, may still come":      {c: record(shard.CheckoutLapsed), turns: []turn{{saga.Lookup, unknown, 0, false}, {saga.Void, unknown, 0, true}, {saga.Lookup, unknown, 0, false}, {saga.Void, timeout, 0, true}, {saga.Lookup, paid(payment.Voided, 0), shard.ReportVoided, false}}},
		"expired, a day":               {c: record(shard.CheckoutLapsed), now: 1000 + 24*3_600_000, turns: []turn{{saga.Lookup, unknown, 0, false}, {saga.Void, unknown, shard.ReportVoided, false}}},
		"unwind":                       {c: record(shard.CheckoutUnwinding), doubt: true, turns: []turn{{saga.Void, paid(payment.Voided, 0), shard.ReportVoided, false}}},
		"unwind not answered":          {c: record(shard.CheckoutUnwinding), turns: []turn{{saga.Void, timeout, 0, true}, {saga.Void, paid(payment.Declined, 0), shard.ReportVoided, false}}},
		"unwind what was taken":        {c: record(shard.CheckoutUnwinding), turns: []turn{{saga.Void, wrong, 0, false}, {saga.Lookup, paid(payment.Captured, 0), shard.ReportCaptured, false}}},
		"unwind refused":               {c: record(shard.CheckoutUnwinding), turns: []turn{{saga.Void, rejected, 0, false}, {saga.Lookup, paid(payment.Authorized, 0), 0, true}, {saga.Void, paid(payment.Voided, 0), shard.ReportVoided, false}}},
		"unwind what nobody knows":     {c: record(shard.CheckoutUnwinding), turns: []turn{{saga.Void, unknown, 0, true}, {saga.Void, unknown, 0, true}}},
		"give back":                    {c: taken, turns: []turn{{saga.Lookup, paid(payment.Captured, 0), 0, false}, {saga.Refund, paid(payment.Refunded, 5000), shard.ReportRefunded, false}}},
		"gave back":                    {c: taken, turns: []turn{{saga.Lookup, paid(payment.Refunded, 5000), shard.ReportRefunded, false}}},
		"give back the forgotten":      {c: taken, turns: []turn{{saga.Lookup, unknown, 0, false}, {saga.Refund, paid(payment.Refunded, 5000), shard.ReportRefunded, false}}},
		"give back, not answered":      {c: taken, turns: []turn{{saga.Lookup, paid(payment.Captured, 0), 0, false}, {saga.Refund, timeout, 0, true}, {saga.Lookup, paid(payment.Captured, 5000), shard.ReportRefunded, false}}},
		"give back, refused":           {c: taken, turns: []turn{{saga.Lookup, paid(payment.Captured, 0), 0, false}, {saga.Refund, rejected, 0, false}, {saga.Lookup, paid(payment.Captured, 0), 0, true}, {saga.Refund, paid(payment.Captured, 5000), shard.ReportRefunded, false}}},
		"give back what never was":     {c: taken, turns: []turn{{saga.Lookup, paid(payment.Voided, 0), 0, true}, {saga.Lookup, paid(payment.Authorized, 0), 0, true}}},
		"refund":                       {c: record(shard.CheckoutRefunding), turns: []turn{{saga.Refund, paid(payment.Captured, 2500), shard.ReportRefunded, false}}},
		"refund, taken over, done":     {c: record(shard.CheckoutRefunding), doubt: true, turns: []turn{{saga.Lookup, paid(payment.Captured, 2500), shard.ReportRefunded, false}}},
		"refund, taken over":           {c: record(shard.CheckoutRefunding), doubt: true, turns: []turn{{saga.Lookup, paid(payment.Captured, 1000), 0, false}, {saga.Refund, timeout, 0, true}, {saga.Lookup, unknown, 0, false}, {saga.Refund, paid(payment.Captured, 2500), shard.ReportRefunded, false}}},
		"refund refused":               {c: record(shard.CheckoutRefunding), turns: []turn{{saga.Refund, rejected, 0, false}, {saga.Lookup, paid(payment.Captured, 1000), 0, true}, {saga.Refund, wrong, 0, false}, {saga.Lookup, paid(payment.Refunded, 5000), shard.ReportRefunded, false}}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := saga.Fresh()
			if tt.doubt {
				m = saga.New()
			}
			converse(t, tt.c, &m, tt.now, tt.turns)
		})
	}
}

func converse(t *testing.T, c *shard.CheckoutInfo, m *saga.Memory, log int64, turns []turn) {
	t.Helper()
	now := saga.Times{Log: log}
	for i, turn := range turns {
		s := saga.Next(hold, c, m, now)
		if s.Ask != turn.ask {
			t.Fatalf("turn %d: asks %v, want %v; %+v", i, s.Ask, turn.ask, m)
		}
		wantKey(t, c, s)
		v := saga.JudgeAnswer(c, m, s, turn.answer, now)
		if v.Settled != (turn.word != 0) || v.Settle.Word != turn.word {
			t.Fatalf("turn %d: settles %v %+v, want %d", i, v.Settled, v.Settle, turn.word)
		}
		if v.Settled {
			wantSettle(t, c, &v.Settle)
			continue
		}
		if got := saga.Next(hold, c, m, now).Ask == saga.None; got != turn.waits {
			t.Fatalf("turn %d: waits %v, want %v; %+v", i, got, turn.waits, m)
		}
		now.Run = max(now.Run, m.At)
	}
}

func wantKey(t *testing.T, c *shard.CheckoutInfo, s saga.Step) {
	t.Helper()
	want := map[saga.Ask]string{saga.Authorize: hold, saga.Lookup: hold, saga.Capture: hold + ":capture", saga.Void: hold + ":void", saga.Refund: fmt.Sprintf("%s:refund:%d", hold, c.Returned)}[s.Ask]
	if got := s.Charge.Key + s.Call.Key; got != want || s.Ask > saga.Lookup && s.Call.Charge != hold {
		t.Errorf("%v under %q of %q, want %q", s.Ask, got, s.Call.Charge, want)
	}
	amount := int64(5000)
	if s.Ask == saga.Refund && c.State == shard.CheckoutRefunding {
		amount = 1500
	}
	if got := s.Charge.Amount.Amount + s.Call.Amount.Amount; got != amount {
		t.Errorf("%v of %d, want %d", s.Ask, got, amount)
	}
}

func wantSettle(t *testing.T, c *shard.CheckoutInfo, s *shard.Settle) {
	t.Helper()
	money := s.Word == shard.ReportAuthorized || s.Word == shard.ReportCaptured
	if s.Checkout != 7 || money && (string(s.Payment) != "pay_1" || s.Amount != 5000 || string(s.Currency[:]) != "EUR") {
		t.Errorf("%+v", s)
	}
	if s.Word == shard.ReportRefunded && s.Step != c.Returned || s.Word == shard.ReportDeclined && string(s.Reason) != "because" {
		t.Errorf("%+v", s)
	}
}

// TestDoneIsLeftAlone: there are no calls for a checkout that is done.
func TestDoneIsLeftAlone(t *testing.T) {
	t.Parallel()
	for st := shard.CheckoutPaying; st <= shard.CheckoutUncollected; st++ {
		c := record(st)
		m := saga.New()
		if s := saga.Next(hold, c, &m, saga.Times{}); (s.Ask == saga.None) == c.Busy() {
			t.Errorf("state %d: asks %v", st, s.Ask)
		}
	}
}

// TestAWordThatChangesNothing: a verdict that does not change the record is not repeated at once.
func TestAWordThatChangesNothing(t *testing.T) {
	t.Parallel()
	c := record(shard.CheckoutPaying)
	m := saga.Fresh()
	s := saga.Next(hold, c, &m, saga.Times{})
	saga.JudgeAnswer(c, &m, s, paid(payment.Authorized, 0), saga.Times{})
	if s := saga.Next(hold, c, &m, saga.Times{}); s.Ask != saga.None || m.At == 0 {
		t.Errorf("asks %v at once", s.Ask)
	}
	if s := saga.Next(hold, c, &m, saga.Times{Run: m.At}); s.Ask != saga.Lookup {
		t.Errorf("asks %v afterwards", s.Ask)
	}
	c.State = shard.CheckoutBooked
	c.Payment = "pay_1"
	if s := saga.Next(hold, c, &m, saga.Times{}); s.Ask != saga.Capture {
		t.Errorf("asks %v once the log has it", s.Ask)
	}
}

// TestBackoff: the delay grows from 50 ms to 30 s.
func TestBackoff(t *testing.T) {
	t.Parallel()
	m := saga.Fresh()
	for i := range 40 {
		now := saga.Times{Run: m.At, Jitter: 0.999}
		m.Later(now)
		d := m.At - now.Run
		if want := min(50*time.Millisecond<<min(i, 20), 30*time.Second); d > want || d < want/2 {
			t.Fatalf("after %d failures %v", i+1, d)
		}
	}
	m.Wake()
	if m.At != 0 {
		t.Error("woken, and waits")
	}
}

func TestChargeKeys(t *testing.T) {
	t.Parallel()
	for _, try := range []uint32{0, 1, 17, 1<<32 - 1} {
		if h, n, ok := saga.ParseChargeKey(saga.ChargeKey(hold, try)); h != hold || n != try || !ok {
			t.Errorf("%d: %q %d %v", try, h, n, ok)
		}
	}
	for _, bad := range []string{"", ".1", "h.", "h.0", "h.01", "h.-1", "h.x", "h.4294967296", "h.1.2"} {
		if _, _, ok := saga.ParseChargeKey(bad); ok {
			t.Errorf("%q is read", bad)
		}
	}
}

// TestJudgePayment: the verdict on a notice is either true or changes nothing.
func TestJudgePayment(t *testing.T) {
	t.Parallel()
	for st := shard.CheckoutPaying; st <= shard.CheckoutUncollected; st++ {
		for _, status := range []payment.Status{payment.Pending, payment.Authorized, payment.Captured, payment.Voided, payment.Refunded, payment.Declined} {
			v := saga.JudgePayment(record(st), paid(status, 0).Payment)
			may := st == shard.CheckoutPaying || st == shard.CheckoutLapsed || st == shard.CheckoutBooked || st == shard.CheckoutDeclined
			if v.Settled && v.Settle.Word == shard.ReportUncollected && may && (st != shard.CheckoutBooked || status != payment.Voided && status != payment.Declined) {
				t.Errorf("state %d, %s: uncollected", st, status)
			}
			if !v.Settled && !may {
				t.Errorf("state %d, %s: nothing to remember it by", st, status)
			}
		}
	}
}

// TestLongReasons: a reason that is too long is cut between characters.
func TestLongReasons(t *testing.T) {
	t.Parallel()
	c := record(shard.CheckoutPaying)
	m := saga.Fresh()
	a := paid(payment.Declined, 0)
	a.Payment.Reason = strings.Repeat("ü", 200) + "\xff"
	v := saga.JudgeAnswer(c, &m, saga.Next(hold, c, &m, saga.Times{}), a, saga.Times{})
	if len(v.Settle.Reason) != 254 || strings.ContainsRune(string(v.Settle.Reason), '\uFFFD') {
		t.Errorf("%d bytes: %q", len(v.Settle.Reason), v.Settle.Reason)
	}
}
