package rooms

import (
	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/waitroom"
)

// startPace is the most admissions a minute with which an automatic pace begins.
const startPace = 600

func (m *Model) restartPace() {
	m.Pacing = waitroom.Pacing{}
	m.Pace = m.Cfg.NewPerMinute
	if m.Cfg.Auto {
		m.Pace = min(m.Pace, startPace)
	}
}

// Reconfigure takes the length of new sessions and the mode of the pace from c, and nothing else.
func (m *Model) Reconfigure(now int64, c *waitroom.Config) {
	m.openIfDue(now)
	m.Cfg.Session = c.Session
	if m.Cfg.Auto == c.Auto {
		return
	}
	m.sawIf(m.Pacing != waitroom.Pacing{}, "slowed pace becomes fixed")
	m.addCredit(now) // the time until now counts at the old pace
	m.Cfg.Auto = c.Auto
	m.restartPace()
	m.Credit = min(m.Credit, m.creditCap())
}

// AdjustPace stores the leader's decision, unless the pace has changed since the leader has read it.
func (m *Model) AdjustPace(now int64, c *waitroom.AdjustPace) error {
	if c.From != m.Pace || c.Bottleneck > waitroom.SlowShop || c.Reports > waitroom.ReportsStopped {
		return waitroom.ErrBadRequest
	}
	if err := m.Set(now, &waitroom.Set{Mask: waitroom.SetPace, Pace: c.To}); err != nil {
		return err
	}
	m.Pacing = c.Pacing
	return nil
}

func (x *Run) reconfigure() error {
	m := property.Pick(x.Dice, x.models...).general()
	c := x.randomRoom(m.ID, property.Pick(x.Dice, m.Events...))
	both(x, func(rs *waitroom.Rooms) int {
		rs.Reconfigure(x.now, c.Event, &c.Config)
		return 0
	})
	for _, line := range append(m.channelLines(), m) {
		line.Reconfigure(x.now, &c.Config)
	}
	return nil
}

func (x *Run) adjustPace() error {
	no, m := x.room()
	c := &waitroom.AdjustPace{Room: no, From: 60, To: property.Pick[uint32](x.Dice, 0, 6, 60, 420, 6000, waitroom.MaxCount)}
	c.Bottleneck = waitroom.Bottleneck(x.Roll(int(waitroom.SlowShop) + 2))
	c.Reports = waitroom.Reports(x.Roll(int(waitroom.ReportsStopped) + 2))
	if m != nil && !property.OneIn(x.Dice, 4) {
		c.From = m.Pace
	}
	return x.apply(c, m, func() error { return m.AdjustPace(x.now, c) })
}
