package link

import (
	"time"
)

// gatherResults is how long a node delays a result for a client's websocket. A gateway's requests arrive in batches, so more results
// usually follow at once, and can share the message.
const gatherResults = time.Millisecond

// schedule decides when the writer of a link, the websocket between a gateway and a node, sends its next message. A message is a
// batch of records. Records about clients' websockets are delayed a little, so that many share a message. A record of any other kind
// is sent at once, together with the records that are waiting.
type schedule struct {
	pace  Pace        // spaces a gateway's requests according to how many there are
	timer *time.Timer // wakes the writer when the delayed records are due
	woken bool        // the writer has been woken for the current message
	timed bool        // timer has been started for the current message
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
	case KindIdentify, KindTunnel, KindCancel: // a gateway authenticates a client, opens a subscription, or cancels a request
		return s.pace.Add()
	case KindCaller, KindFrame: // a node returns an authenticated caller, or a subscription's frame
		return gatherResults
	}
	return 0
}

// ring wakes the writer, unless a signal is already pending.
func ring(wake chan<- struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}
