package checkout

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

type pendingCall struct {
	step saga.Step
	job  *job // the job that waits for the response, or nil
}

type fate uint8

const (
	fateAnswered   fate = iota
	fateLost            // it never arrived; the caller gets no response
	fateUnanswered      // it was executed; the caller gets no response
	fateSlow            // it arrives later, and the caller may still wait
	fateStray           // it arrives later, and the caller has given up
	fateTwice           // it was executed and answered, and arrives once more
	fateRefused         // the provider refuses it now
	fateNotDone         // it was not executed, and the caller knows that
)

func (x *Run) call(j *job) {
	j.phase = jobAsked
	x.calls++
	outcome := fateAnswered
	switch {
	case x.chooseFate != nil:
		outcome = x.chooseFate(j.step.Ask)
	case x.fails(x.rates.forCall(j.step.Ask)):
		outcome = fateLost + fate(x.Roll(int(fateNotDone))) // any fate but fateAnswered
	}
	if outcome != fateAnswered {
		x.tally[fmt.Sprint("fate ", outcome, " of ", j.step.Ask)]++
	}
	switch outcome {
	case fateAnswered:
		x.answer(j, j.step)
	case fateUnanswered:
		_, _ = x.provider.do(j.step)
		j.setAnswer(payment.Payment{}, errNoAnswer)
	case fateSlow:
		x.pendingCalls = append(x.pendingCalls, &pendingCall{j.step, j})
	case fateStray:
		x.pendingCalls = append(x.pendingCalls, &pendingCall{step: j.step})
		j.setAnswer(payment.Payment{}, errNoAnswer)
	case fateTwice:
		x.pendingCalls = append(x.pendingCalls, &pendingCall{step: j.step})
		x.answer(j, j.step)
	case fateRefused:
		j.setAnswer(payment.Payment{}, x.refusal(j.step))
	case fateNotDone:
		j.setAnswer(payment.Payment{}, &payment.NotDoneError{After: time.Duration(x.Roll(3)) * time.Second, Err: errNoAnswer})
	default:
		j.setAnswer(payment.Payment{}, errNoAnswer)
	}
}

// refusal normally returns ErrRejected, which promises that the call will never take effect. A charge, or the void of a payment
// that is not authorized, may still be executed later, so those get no response instead.
func (x *Run) refusal(s saga.Step) error {
	d := x.provider.find(s.Call.Charge, s.Call.PaymentID)
	isAuthorized := d != nil && d.status == payment.Authorized
	voidsUnauthorized := s.Ask == saga.Void && !isAuthorized
	if s.Ask == saga.Authorize || voidsUnauthorized {
		return errNoAnswer
	}
	return payment.ErrRejected
}

func (x *Run) answer(j *job, s saga.Step) {
	p, err := x.provider.do(s)
	j.setAnswer(p, err)
}

func (j *job) setAnswer(p payment.Payment, err error) {
	j.answer = saga.Answer{Payment: p, Err: err}
	j.phase = jobAnswered
}

func (x *Run) arrive() error {
	if len(x.pendingCalls) == 0 {
		return nil
	}
	i := x.Roll(len(x.pendingCalls))
	call := x.pendingCalls[i]
	x.pendingCalls = slices.Delete(x.pendingCalls, i, i+1)
	x.tally["landed"]++
	if call.job == nil || call.job.phase != jobAsked {
		_, _ = x.provider.do(call.step) // nobody waits for the response
		return nil
	}
	if x.fails(4) {
		_, _ = x.provider.do(call.step)
		call.job.setAnswer(payment.Payment{}, errNoAnswer)
		return nil
	}
	x.answer(call.job, call.step)
	return nil
}

func (x *Run) reportLate() error {
	if len(x.reports) == 0 {
		return nil
	}
	i := x.Roll(len(x.reports))
	report := x.reports[i]
	x.reports = slices.Delete(x.reports, i, i+1)
	x.tally["late report"]++
	_, err := x.settle(report)
	return err
}

// pendingNotice is a provider webhook in flight. An essential one is never dropped, because nothing else would reveal the change.
type pendingNotice struct {
	payment.Notice
	essential bool
}

func (x *Run) deliverNotice() error {
	if x.fails(10) {
		return x.recordNotice(&payment.Notice{ID: "evt_other", Charge: property.Pick(x.Dice, "", "h9-9", "h0-1.7", "x")})
	}
	if len(x.notices) == 0 {
		return nil
	}
	i := x.Roll(len(x.notices))
	n := x.notices[i]
	switch x.Roll(6) {
	case 0: // it will come again
	case 1:
		if !n.essential {
			x.notices = slices.Delete(x.notices, i, i+1)
			return nil
		}
	default:
		if x.fails(x.rates.call) {
			return nil // the provider gets an error, and keeps the webhook
		}
		x.notices = slices.Delete(x.notices, i, i+1)
	}
	return x.recordNotice(&n.Notice)
}

// recordNotice does what engine.PaymentNotice does: it looks the payment up and records its state.
func (x *Run) recordNotice(notice *payment.Notice) error {
	no, bought := x.checkoutOf(notice.Charge)
	if bought == nil {
		return nil
	}

	var key inventory.Key
	key.Print = sha256.Sum256([]byte(notice.ID))
	copy(key.Hash[:], key.Print[:])
	var seen shard.Result
	if x.house.Replay(x.now, bought.event, &key, &seen) {
		x.tally["notice again"]++
		return nil
	}

	info, ok := x.house.Checkout(no)
	if !ok {
		return nil
	}
	got, err := x.provider.do(saga.Look(holdName(bought.event, bought.hold), &info))
	if err != nil {
		return nil
	}
	verdict := saga.JudgePayment(&info, got)
	if !verdict.Settled {
		return nil
	}

	// A payment of the wrong amount is first recorded as a failure, so that it buys nothing and the seats stay held.
	if refused := saga.RefusedFirst(&info, &verdict.Settle); refused != nil {
		x.tally["notice of another sum"]++
		if _, err := x.settle(*refused); err != nil {
			return err
		}
	}
	verdict.Settle.Key = key
	x.tally["notice"]++
	if x.fails(x.rates.report) { // the report reaches the log later, either for the first time or as a duplicate
		x.reports = append(x.reports, verdict.Settle)
		if x.Roll(2) == 0 {
			x.notices = append(x.notices, pendingNotice{*notice, true})
			return nil
		}
	}
	_, err = x.settle(verdict.Settle)
	return err
}

// otherPayment sends a report about a payment that is not the checkout's, which must change nothing.
func (x *Run) otherPayment() error {
	if len(x.purchases) == 0 {
		return nil
	}
	n := uint32(1 + x.Roll(len(x.purchases)))
	info, ok := x.house.Checkout(n)
	if !ok || info.Payment == "" {
		return nil
	}
	switch info.State {
	case shard.CheckoutBooked, shard.CheckoutCaptured, shard.CheckoutRefunding, shard.CheckoutRefunded, shard.CheckoutUncollected:
	default:
		return nil
	}
	before := x.digest()
	report := shard.Settle{Checkout: n, Word: property.Pick(x.Dice, shard.ReportAuthorized, shard.ReportCaptured, shard.ReportVoided, shard.ReportRefunded), Payment: []byte("pi_other"), Amount: info.Amount, Currency: info.Currency, Step: info.Returned}
	out, err := x.settle(report)
	if err != nil {
		return err
	}
	if changed := x.house.Digest() != before; out.Err != shard.ErrOtherPayment || changed {
		return fmt.Errorf("a report (%d) about another payment must be refused without effect, but the error is %v, and the state has changed: %v", report.Word, out.Err, changed)
	}
	return nil
}
