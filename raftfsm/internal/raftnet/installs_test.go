package raftnet

import (
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/hashicorp/raft"
)

// installs is a replica that receives snapshots.
type installs struct {
	t       *testing.T
	watch   *InstallWatch
	applied uint64
	at      time.Time
	told    []error
}

func newInstalls(t *testing.T) *installs {
	s := &installs{t: t, at: time.Unix(1e9, 0)}
	s.watch = NewInstallWatch(func() uint64 { return s.applied }, func(err error) { s.told = append(s.told, err) })
	s.watch.now = func() time.Time { return s.at }
	return s
}

// send has a snapshot arrive, which takes the given time or breaks off.
func (s *installs) send(index uint64, took time.Duration, breaks bool) {
	s.t.Helper()
	var body io.Reader = bytes.NewReader(make([]byte, 1000))
	if breaks {
		body = io.MultiReader(io.LimitReader(body, 900), iotest.ErrReader(errors.New("connection reset")))
	}
	r := s.watch.Follow(&raft.InstallSnapshotRequest{LastLogIndex: index, Size: 1000}, body)
	one := make([]byte, 1)
	if _, err := io.ReadFull(r, one); err != nil {
		s.t.Fatal(err)
	}
	s.at = s.at.Add(took)
	n, err := io.Copy(io.Discard, r)
	if (err != nil) != breaks || !breaks && n != 999 {
		s.t.Fatalf("read %d bytes: %v", n, err)
	}
}

func TestInstallsThatAreRefused(t *testing.T) {
	s := newInstalls(t)
	for i := range uint64(2) {
		s.send(100+i, time.Second, false)
	}
	if len(s.told) != 0 {
		t.Fatalf("told too early: %v", s.told)
	}
	for i := range uint64(3) {
		s.send(102+i, time.Second, false)
	}
	if len(s.told) != 1 || !strings.Contains(s.told[0].Error(), "restart the node") {
		t.Errorf("told %v", s.told)
	}
}

// TestInstallsThatLeadNowhere is hashicorp/raft #697: each snapshot is installed, and no entry after it fits.
func TestInstallsThatLeadNowhere(t *testing.T) {
	s := newInstalls(t)
	for range 3 {
		s.send(100, time.Second, false)
		s.applied = 100
	}
	if len(s.told) != 1 {
		t.Errorf("told %v", s.told)
	}
}

func TestInstallsThatAreOnlySlow(t *testing.T) {
	for name, run := range map[string]func(s *installs){
		"one that takes an hour": func(s *installs) { s.send(100, time.Hour, false) },
		"a connection that breaks": func(s *installs) {
			for range 10 {
				s.send(100, time.Second, true)
			}
			s.send(100, time.Second, false)
		},
		"a leader that goes on meanwhile": func(s *installs) {
			for i := range uint64(10) {
				s.send(100+i, 10*time.Second, false)
				s.applied = 100 + i
			}
		},
		"entries came behind each": func(s *installs) {
			for i := range uint64(10) {
				s.send(100, time.Second, false)
				s.applied = 101 + i
			}
		},
		"now and then": func(s *installs) {
			for range 10 {
				s.send(100, time.Second, false)
				s.at = s.at.Add(2 * time.Minute)
			}
		},
	} {
		s := newInstalls(t)
		run(s)
		if len(s.told) != 0 {
			t.Errorf("%s: told %v", name, s.told)
		}
	}
}
