package link

import (
	"time"
)

// gatherResults is how long the first result of a batch waits for the others, which are computed in a row.
const gatherResults = time.Millisecond

// schedule decides when the writer of a link, the websocket between a gateway and a node, sends its next message. A message is a
// batch of records. Records about clients' websockets are delayed a little, so that many share a message. A record of any other kind
// is sent at once, together with the records that are waiting.
type schedule struct {
	pace         Pace
	timer        *time.Timer
	woken, timed bool // for the current message: the writer has been woken; timer has been started
}

// add notes that a record has been queued, and wakes the writer either now or from a timer. first says that the record begins a new
// message.
func (s *schedule) add(kind Kind, first bool, wake chan<- struct{}) {
	if first {
		s.woken = false
		s.timed = false
	}
	switch wait := s.waitFor(kind); {
	case s.woken: // the message is about to be sent anyway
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

// waitFor returns how long a record of this kind may wait.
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
