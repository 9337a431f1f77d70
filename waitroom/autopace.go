package waitroom

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
)

// The leader computes an automatic pace from measurements in its own memory. The log carries only the result, so that every
// replica can show it, and the next leader can continue from it.

// AdjustPace is the command that stores the leader's decision. Errors: ErrUnknownRoom; ErrBadRequest, also if the room's pace is not
// automatic, or is no longer From.
type AdjustPace struct {
	Room uint32
	From uint32 // the pace that the leader has read, so that it does not undo an operator's change
	To   uint32
	Pacing
}

func (c *AdjustPace) apply(rs *Rooms, now int64) Result {
	r, err := rs.room(c.Room)
	if err != nil {
		return Result{Err: err}
	}
	isOutdated := r.pace != c.From
	hasUnknownValue := c.Bottleneck > SlowShop || c.Reports > ReportsStopped
	if isOutdated || hasUnknownValue {
		return Result{Err: ErrBadRequest}
	}
	if err := rs.Set(now, c.AsSet()); err != nil {
		return Result{Err: err}
	}
	r.pacing = c.Pacing
	return Result{}
}

// AsSet returns the command that changes only the pace.
func (c *AdjustPace) AsSet() *Set { return &Set{Room: c.Room, Mask: SetPace, Pace: c.To} }

var opAdjustPace = opcode.Define[AdjustPace](opcode.Op{Number: 236, Since: OptionsVersion})

func (*AdjustPace) Op() *opcode.Op { return opAdjustPace }

func (c *AdjustPace) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Room)
	fields.Fixed32(f, &c.From)
	fields.Fixed32(f, &c.To)
	fields.Fixed8(f, &c.Bottleneck)
	fields.Fixed8(f, &c.Reports)
}

// Pacing explains an automatic pace. It is zero without Config.Auto, and before OptionsVersion.
type Pacing struct {
	Bottleneck Bottleneck
	Reports    Reports
}

func (p *Pacing) list(f *fields.Fields) {
	fields.Enum(f, &p.Bottleneck, SlowShop)
	fields.Enum(f, &p.Reports, ReportsStopped)
}

// Bottleneck says why an automatic pace is below NewPerMinute. The numbers are in the log and never change.
type Bottleneck uint8

const (
	NothingSlow  Bottleneck = 0 // the pace rises as it is needed
	SlowClaims   Bottleneck = 1 // claims take too long
	SlowPayments Bottleneck = 2 // the payment provider is the limit
	SlowShop     Bottleneck = 3 // the shop is the limit
)

// Reports says whether an external shop, to which the room admits buyers, reports its health. The numbers are in the log and never
// change.
type Reports uint8

const (
	NoReports       Reports = 0
	ReportsArriving Reports = 1
	ReportsStopped  Reports = 2
)

// StartPace is the highest pace at which a room with Config.Auto begins, in admissions a minute. Nothing has been measured yet, and an
// admission cannot be taken back.
const StartPace = 600

func (r *Room) restartPace() {
	r.pacing = Pacing{}
	r.pace = r.cfg.NewPerMinute
	if r.cfg.Auto && r.rooms.version() >= OptionsVersion {
		r.pace = min(r.pace, StartPace)
	}
	r.credit = min(r.credit, creditCap(r.pace)) // a lower pace can save up fewer admissions
}

// HasAutoPace reports whether the room has Config.Auto. It costs less than Info.
func (r *Room) HasAutoPace() bool { return r.cfg.Auto }

// AdmittedBetween counts the admissions between two times of the last minute, in unix ms. Both are rounded down to a tenth of a second,
// so adjacent periods count each admission once.
func (r *Room) AdmittedBetween(from, to int64) (admitted uint32) {
	counter := &r.admissions
	first := max(bucketOf(from), counter.newest-buckets+1, 0)
	last := min(bucketOf(to)-1, counter.newest)
	for bucket := first; bucket <= last; bucket++ {
		admitted += counter.counts[bucket%buckets]
	}
	return admitted
}
