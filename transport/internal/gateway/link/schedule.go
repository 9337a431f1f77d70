package link

import (
	"time"
)

// gatherResults is how long the first result of a batch waits for the others, which are computed in a row.
const gatherResults = time.Millisecond

// schedule decides when a link's writer sends the next message. Records about clients' websockets are delayed a little, so that
// many share a message. A record of any other kind is sent at once, together with those that wait.
type schedule struct {
	pace         Pace
	timer        *time.Timer
	woken, timed bool // for the current message: the writer has been woken; timer has been started
}

// add notes a record, which may be the first of its message.
func (s *schedule) add(kind Kind, first bool, wake chan<- struct{}) {
	if first {
		s.woken = false
		s.timed = false
	}
	switch wait := s.waitFor(kind); {
	case s.woken:
	case wait == 0:
		s.woken = true
		if s.timed {
			s.timer.Stop()
		}
		ring(wake)
	case !s.timed:
		s.timed = true
		s.timer = time.AfterFunc(wait, func() { ring(wake) })
	}
}

func (s *schedule) waitFor(kind Kind) time.Duration {
	switch kind {
	case KindIdentify, KindTunnel, KindCancel:
		return s.pace.Add()
	case KindCaller, KindFrame:
		return gatherResults
	}
	return 0
}

func ring(wake chan<- struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}
