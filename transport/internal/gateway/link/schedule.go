package link

import (
	"time"
)

// gatherResults is how long a node delays a result for a client's websocket. A gateway's requests arrive in batches, so more results
// usually follow at once, and can share the message.
const gatherResults = time.Millisecond

// schedule decides when a link sends its next message. Records about clients' websockets are delayed a little, so that many share
// a message. Any other record is sent at once, together with those that wait.
type schedule struct {
	pace  Pace
	timer *time.Timer
	woken bool // the writer has been woken for the current message
	timed bool // timer has been started for the current message
}

// add notes a queued record, and wakes the writer now or from a timer. first says that the record begins a message.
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
