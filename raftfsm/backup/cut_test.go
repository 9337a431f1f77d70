package backup

import (
	"bytes"
	"context"
	"errors"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// cutFake is a fake Group. All fakes of a test share one log of their calls.
type cutFake struct {
	no     int
	log    *cutLog
	pauses int // how many calls of Pause fail
	opens  int // how many calls of Open fail
}

type cutLog struct {
	paused, open, opened atomic.Int64
	groups               int64
	early                atomic.Bool // a state was frozen before all had paused
}

var errLost = errors.New("the leader was lost")

func (f *cutFake) Pause(ctx context.Context, lease time.Duration) error {
	if f.pauses > 0 {
		f.pauses--
		return errLost
	}
	time.Sleep(time.Duration(f.no) * time.Millisecond)
	f.log.paused.Add(1)
	return ctx.Err()
}

func (f *cutFake) Open(context.Context) (io.ReadCloser, machine.GroupManifest, error) {
	if f.log.paused.Load() < f.log.groups {
		f.log.early.Store(true)
	}
	if f.opens > 0 {
		f.opens--
		return nil, machine.GroupManifest{}, errLost
	}
	f.log.opened.Add(1)
	f.log.open.Add(1)
	return &cutStream{strings.NewReader("state"), f.log}, machine.GroupManifest{Group: f.no, Index: 7}, nil
}

func (f *cutFake) Resume() { f.log.paused.Store(0) }

type cutStream struct {
	*strings.Reader
	log *cutLog
}

func (s *cutStream) Close() error {
	if s.log != nil {
		s.log.open.Add(-1)
		s.log = nil
	}
	return nil
}

func (s *cutStream) Read(b []byte) (int, error) {
	if s.log != nil && s.log.paused.Load() > 0 {
		return 0, errors.New("it is read while the groups stand still")
	}
	return s.Reader.Read(b)
}

func fakeGroups(n int) (*cutLog, []*cutFake, func() ([]Group, error)) {
	log := &cutLog{groups: int64(n)}
	var fakes []*cutFake
	var groups []Group
	for i := range n {
		f := &cutFake{no: i, log: log}
		fakes, groups = append(fakes, f), append(groups, f)
	}
	return log, fakes, func() ([]Group, error) { return groups, nil }
}

// TestCutIsTriedAgain proves that Take makes another attempt if a group loses its leader, and frees
// the states that the failed attempt froze.
func TestCutIsTriedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, fakes, find := fakeGroups(4)
		fakes[2].pauses = 1
		fakes[1].opens = 2
		c, err := Take(t.Context(), find)
		if err != nil {
			t.Fatal(err)
		}
		if log.early.Load() || log.open.Load() != 4 || log.paused.Load() != 0 || c.Groups[3] != (machine.GroupManifest{Group: 3, Index: 7}) {
			t.Errorf("early %v, %d streams open, %d paused, %+v", log.early.Load(), log.open.Load(), log.paused.Load(), c.Groups)
		}
		var b bytes.Buffer
		if err := c.Write(&b, Manifest{}); err != nil || log.open.Load() != 0 {
			t.Errorf("%v, %d streams open", err, log.open.Load())
		}
		if err := c.Close(); err != nil || log.open.Load() != 0 {
			t.Errorf("%v, %d streams open", err, log.open.Load())
		}
	})
}

// farFake is a fake group with its leader on another node. It is paused as soon as Pause is called, but only a
// caller that has received the response of Pause can resume it.
type farFake struct {
	cutFake
	still, known bool
	resumed      chan struct{} // closed by the first Resume
	after        chan struct{} // Resume waits until this is closed; nil: it does not wait
}

func (f *farFake) Pause(ctx context.Context, _ time.Duration) error {
	if f.still {
		return outcome.ErrPaused
	}
	f.still = true
	select {
	case <-time.After(50 * time.Millisecond): // so that another group can fail meanwhile
		f.known = true
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (f *farFake) Resume() {
	if f.after != nil {
		<-f.after
	}
	if f.known {
		f.still = false
		f.known = false
	}
	if f.resumed != nil {
		close(f.resumed)
		f.resumed = nil
	}
}

// TestCutLetsAllGoOn proves that if one group cannot be paused, all others are resumed at once, including
// a group whose answer to Pause was still missing. Otherwise that group would accept no writes, and no other
// backup, until its lease ends. A group whose leader does not answer does not delay the others.
func TestCutLetsAllGoOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, fakes, _ := fakeGroups(1)
		fakes[0].pauses = 1
		last := &farFake{cutFake: cutFake{no: 2, log: fakes[0].log}, resumed: make(chan struct{})}
		far := &farFake{cutFake: cutFake{no: 1, log: fakes[0].log}, after: last.resumed}
		c, err := Take(t.Context(), func() ([]Group, error) { return []Group{fakes[0], far, last}, nil })
		if err != nil {
			t.Fatal(err)
		}
		if far.still || last.still {
			t.Errorf("groups 1 and 2 stand still: %v, %v", far.still, last.still)
		}
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	})
}

// TestCutGivesUp proves that Take returns an error if a leader stays missing, and frees all states.
func TestCutGivesUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, fakes, find := fakeGroups(3)
		fakes[1].opens = 99
		if _, err := Take(t.Context(), find); !errors.Is(err, errLost) || log.open.Load() != 0 || log.paused.Load() != 0 {
			t.Errorf("%v, %d streams open, %d paused", err, log.open.Load(), log.paused.Load())
		}
		if tried := 99 - fakes[1].opens; tried != cutTries {
			t.Errorf("tried %d times", tried)
		}
		tries := 0
		closed := func() ([]Group, error) { tries++; return nil, outcome.ErrClosed }
		if _, err := Take(t.Context(), closed); !errors.Is(err, outcome.ErrClosed) || tries != 1 {
			t.Errorf("%v after %d tries", err, tries)
		}
		ctx, cancel := context.WithCancel(t.Context())
		gone := func() ([]Group, error) { tries++; cancel(); return nil, errLost }
		if _, err := Take(ctx, gone); !errors.Is(err, errLost) || tries != 2 {
			t.Errorf("%v after %d tries", err, tries)
		}
		fakes[1].opens = 0
		fakes[1].no = 5
		if _, err := Take(t.Context(), find); err == nil || !strings.Contains(err.Error(), "group 5") {
			t.Errorf("another group's state was taken: %v", err)
		}
	})
}
