package directory

import (
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// attemptLog applies the attempts of one caller's requests, which are named by numbers.
type attemptLog struct {
	*testing.T
	d   *Directory
	now int64
}

func newAttemptLog(t *testing.T) *attemptLog { return &attemptLog{t, New(1), 1000} }

func attemptOf(request int, nonce uint64) Attempt {
	return Attempt{Key: [16]byte{15: 1, 0: byte(request), 1: byte(request >> 8)}, Nonce: nonce}
}

func (l *attemptLog) want(c Command, want Verdict) {
	l.Helper()
	var out shard.Result
	l.d.Apply(l.now, c, &out)
	if got := Verdict(out.Count); got != want || out.Err != nil {
		l.Fatalf("%T has the verdict %d (%v), want %d", c, got, out.Err, want)
	}
}

func begin(request int, nonce uint64) Command {
	return &BeginAttempt{Attempt: attemptOf(request, nonce), Caller: 1}
}

func reject(request int, nonce uint64) Command {
	return &EndAttempt{Attempt: attemptOf(request, nonce), Reason: make([]byte, shard.MaxRejection)}
}

func TestRejectionIsFinalOnlyWithoutOpenAttempts(t *testing.T) {
	l := newAttemptLog(t)
	l.want(begin(1, 1), Undecided)
	l.want(begin(1, 2), Undecided)
	l.want(begin(1, 2), Undecided) // proposed again
	l.want(reject(1, 2), Undecided)
	l.want(reject(1, 1), Rejected)
	l.want(begin(1, 3), Rejected)

	l.want(begin(2, 1), Undecided)
	l.want(begin(2, 2), Undecided)
	l.want(&EndAttempt{Attempt: attemptOf(2, 1), Applied: true}, Applied)
	l.want(reject(2, 2), Applied)

	l.now += inventory.Retention
	l.want(begin(1, 4), Undecided)
	if n := l.d.requests.byAge.Len(); n != 1 {
		t.Errorf("a day later, %d requests are kept", n)
	}
}

func TestAttemptWithoutRoomKeepsRejectionsOpen(t *testing.T) {
	l := newAttemptLog(t)
	request := 0
	for ; l.d.requests.hasRoom(1); request++ {
		l.want(begin(request, 1), Undecided)
		l.want(reject(request, 1), Rejected)
	}
	l.now += inventory.Retention / 2
	l.want(begin(request, 1), Undecided) // this attempt runs without a record, and may be slow
	l.want(begin(0, 2), Rejected)

	other := request + 1
	l.want(&BeginAttempt{Attempt: attemptOf(other, 1), Caller: 3}, Undecided)
	l.want(reject(other, 1), Rejected)

	l.now += inventory.Retention / 2
	l.want(begin(request, 2), Undecided)
	l.want(reject(request, 2), Undecided)
}
