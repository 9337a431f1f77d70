package checkout

import (
	"errors"
	"slices"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
)

// process simulates a leader that drives checkouts. It may not know yet that it has been replaced.
type process struct {
	since int64 // log time when it began to lead
	jobs  []*job
}

// jobPhase divides a worker's step, so that a crash or a change of leader can fall between any two phases.
type jobPhase uint8

const (
	jobIdle jobPhase = iota
	jobAsked
	jobAnswered
	jobSettling // its response is proposed to the log
)

type job struct {
	n      uint32
	memory saga.Memory        // a crash loses it
	info   shard.CheckoutInfo // as it was last read
	phase  jobPhase
	step   saga.Step
	answer saga.Answer
	report shard.Settle

	// While mustLookUp is set, saga may choose only a lookup or a void, because an earlier call may have taken effect unnoticed.
	mustLookUp bool // the last call's result is unknown, or the process is a new leader
}

func (x *Run) leader() *process { return x.leaders[len(x.leaders)-1] }

// takeOver starts a new leader, which the previous one may not notice.
func (x *Run) takeOver() error {
	before := x.leader()
	x.leaders = append(x.leaders[:0], &process{since: x.now})
	if x.Roll(2) == 0 {
		x.leaders = append([]*process{before}, x.leaders...)
	}
	x.tally["take over"]++
	return nil
}

// crash loses a process's memory, but leaves its calls in flight.
func (x *Run) crash(victim *process) {
	wasLeader := victim == x.leader()
	x.leaders = slices.DeleteFunc(x.leaders, func(o *process) bool { return o == victim })
	for _, call := range x.pendingCalls {
		if call.job != nil && slices.Contains(victim.jobs, call.job) {
			call.job = nil
		}
	}
	if wasLeader {
		x.leaders = append(x.leaders, &process{since: x.now})
	}
	x.tally["died"]++
}

func (x *Run) wake(n uint32) {
	for _, j := range x.leader().jobs {
		if j.n == n && j.phase == jobIdle {
			j.memory.Wake()
		}
	}
}

func (x *Run) drive() error {
	worker := x.leader()
	if len(x.leaders) > 1 && x.Roll(3) == 0 {
		worker = x.leaders[0]
	}
	jobs := worker.jobs
	if worker == x.leader() {
		jobs = x.openJobs(worker)
	}
	if len(jobs) == 0 {
		return nil
	}
	_, err := x.advance(worker, property.Pick(x.Dice, jobs...))
	return err
}

// openJobs returns a job for each open checkout, like the engine's worker.
func (x *Run) openJobs(leader *process) []*job {
	leader.jobs = slices.DeleteFunc(leader.jobs, func(j *job) bool {
		info, ok := x.house.Checkout(j.n)
		needsWork := ok && info.Busy()
		return j.phase == jobIdle && !needsWork
	})
	for info := range x.house.OpenCheckouts(0) {
		if slices.ContainsFunc(leader.jobs, func(j *job) bool { return j.n == info.Number }) {
			continue
		}
		j := &job{n: info.Number, memory: saga.New(), info: info, mustLookUp: true}

		// A checkout that began under this leader cannot have been charged by an earlier one, so it needs no lookup first.
		if info.State == shard.CheckoutPaying && info.Began > leader.since {
			j.memory = saga.Fresh()
			j.mustLookUp = false
			x.tally["fresh"]++
		}
		leader.jobs = append(leader.jobs, j)
	}
	return leader.jobs
}

func (x *Run) advance(worker *process, j *job) (moved bool, err error) {
	if x.fails(x.rates.death) {
		x.tally["died at phase "+string('0'+rune(j.phase))]++
		x.crash(worker)
		return true, nil
	}
	switch j.phase {
	case jobIdle:
		return x.begin(worker, j), nil
	case jobAsked:
		if x.fails(2) { // no response in time; the call is still on its way
			for _, call := range x.pendingCalls {
				if call.job == j {
					call.job = nil
				}
			}
			j.answer = saga.Answer{Err: errNoAnswer}
			j.phase = jobAnswered
		}
		return false, nil
	case jobAnswered:
		// A call that was certainly not executed leaves mustLookUp as it is.
		if notDone := (*payment.NotDoneError)(nil); !errors.As(j.answer.Err, &notDone) {
			j.mustLookUp = j.answer.Err == errNoAnswer
		}
		verdict := saga.JudgeAnswer(&j.info, &j.memory, j.step, j.answer, x.times())
		j.phase = jobIdle
		if verdict.Settled {
			j.report = verdict.Settle
			j.phase = jobSettling
			if err := x.reserveAgain(j); err != nil {
				return true, err
			}
		}
		if verdict.Alarm != "" {
			x.tally["alarm"]++
		}
		return true, nil
	}

	j.phase = jobIdle
	return true, x.propose(j.report)
}

// begin sends the job's next call, and returns false if there is none. A deposed leader sometimes works from its stale copy of
// the checkout.
func (x *Run) begin(worker *process, j *job) bool {
	if worker == x.leader() || !x.fails(2) {
		info, ok := x.house.Checkout(j.n)
		if !ok {
			return false
		}

		// The last call's result is no longer unknown once the checkout has moved on in the log.
		if info.State != j.info.State || info.Returned != j.info.Returned || info.Taken != j.info.Taken {
			j.mustLookUp = false
		}
		j.info = info
	}
	j.step = saga.Next(holdName(j.info.Event, j.info.Hold), &j.info, &j.memory, x.times())
	if j.step.Ask == saga.None {
		return false
	}
	if j.mustLookUp && j.step.Ask != saga.Lookup && j.step.Ask != saga.Void {
		x.provider.fail("checkout %d, %s: %v is asked without a look at what there is", j.n, checkoutNames[j.info.State], j.step.Ask)
	}

	// No refund may be sent during a dispute, or before a chargeback is deducted (Credit). The provider refuses a refund during a
	// dispute, but would make it if the dispute were lost meanwhile.
	d := j.info.Disputes
	isDisputed := d.Open || d.Credit > 0
	if j.step.Ask == saga.Refund && isDisputed {
		x.provider.fail("checkout %d, %s: a refund is sent, though the log has a dispute: %+v", j.n, checkoutNames[j.info.State], d)
	}
	x.tally[j.step.Ask.String()+" in "+checkoutNames[j.info.State]]++
	x.call(j)
	return true
}

func (x *Run) propose(report shard.Settle) error {
	if !x.fails(x.rates.report) {
		_, err := x.settle(report)
		return err
	}

	// The report is lost, is late, arrives now and again later, or arrives twice now.
	switch x.Roll(4) {
	case 0:
		x.tally["report lost"]++
		return nil
	case 1:
		x.reports = append(x.reports, report)
		return nil
	case 2:
		x.reports = append(x.reports, report)
	default:
		if _, err := x.settle(report); err != nil {
			return err
		}
	}
	_, err := x.settle(report)
	return err
}

var checkoutNames = [...]string{
	shard.CheckoutPaying: "paying", shard.CheckoutBooked: "booked", shard.CheckoutCaptured: "captured", shard.CheckoutLapsed: "lapsed",
	shard.CheckoutUnwinding: "unwinding", shard.CheckoutDeclined: "declined", shard.CheckoutFailed: "failed", shard.CheckoutVoided: "voided",
	shard.CheckoutRefunding: "refunding", shard.CheckoutRefunded: "refunded", shard.CheckoutUncollected: "uncollected",
}
