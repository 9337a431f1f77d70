//go:build linux

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/store"
)

// A single node runs beside the cluster. It has no replica to make up for a dropped append, so it must tell a torn one from a
// corrupt one: it starts after each power loss, and refuses to start after bits of its last append have flipped.

const singleRounds = 6

type singleNode struct {
	node
	event string
	held  []int // the seats of its acknowledged holds
	next  int   // the next seat to claim
}

func runSingleNode() {
	const name = "single"
	s := &singleNode{node: node{Host: &kernel.Host{Name: name, Disk: kernel.NewDisk(name, script.SyncTime)}}}
	s.mustStart()
	s.createEvent()
	for range singleRounds {
		if err := s.claim(); err != nil {
			fail("single node", "a claim: %v", err)
		}
		if kernel.OneIn(2) {
			s.losePowerInAppend()
		} else {
			s.corruptLastAppend()
		}
		s.mustStart()
		if err := inspect(&s.node, s.checkHolds); err != nil {
			fail("single node", "%v", err)
		}
	}
	s.process.Kill()
}

// start returns once the node is ready, or has refused to start.
func (s *singleNode) start() error {
	s.process = s.NewProcess()
	s.engine = nil
	_ = os.Remove(filepath.Join(s.dataDir(), disk.LockFile)) // as in node.serve
	opened := make(chan error, 1)
	s.process.Go(func() {
		c := engine.Config{Dir: s.dataDir(), Groups: 1, Clock: s.process, Logger: slog.New(&logHandler{source: s.Name})}
		tune(&c, raftfsm.Tuning{FileSystem: s.fileSystem, SegmentBytes: 256 << 10})
		var err error
		s.engine, err = engine.Open(context.Background(), c)
		opened <- err
	})
	return <-opened
}

func (s *singleNode) mustStart() {
	if err := s.start(); err != nil {
		fail("single node", "it does not start: %v", err)
	}
}

func (s *singleNode) createEvent() {
	expect("the single node's event", inspect(&s.node, func(ctx context.Context, e *engine.Engine) error {
		if _, _, err := e.PutChart(ctx, "hall", enginetest.Chart(enginetest.Layout{Seats: seatCount, PerRow: seatsPerRow})); err != nil {
			return err
		}
		created, err := e.CreateEvent(ctx, engine.EventSpec{VenueID: "single", EventDate: "2099-12-31", ChartID: "hall", HoldSeconds: 3600})
		s.event = created.EventID
		return err
	}))
}

// claim holds the next seat. The holder's name is long, so that the append often has several sectors.
func (s *singleNode) claim() error {
	seat := s.next
	s.next++
	r := engine.HoldRequest{EventID: s.event, SeatIDs: []string{seatID(seat)}, HolderID: strings.Repeat("a", 1+rand.N(100)), IdempotencyKey: seatID(seat)}
	err := inspect(&s.node, func(ctx context.Context, e *engine.Engine) error {
		_, err := e.Hold(ctx, r)
		return err
	})
	if err == nil {
		s.held = append(s.held, seat)
	}
	return err
}

func (s *singleNode) checkHolds(ctx context.Context, e *engine.Engine) error {
	m, err := e.SeatMap(ctx, s.event, 0)
	if err != nil {
		return err
	}
	for _, seat := range s.held {
		if m.Status(seat) != engine.SeatHeld {
			return fmt.Errorf("the acknowledged hold of %s is lost", seatID(seat))
		}
	}
	return nil
}

func (s *singleNode) losePowerInAppend() {
	s.Disk.OnSync = func() {
		s.Disk.OnSync = nil
		note("%s dies in an fsync", s.Name)
		s.PowerOff()
	}
	_ = s.claim() // its outcome is unknown
	<-s.process.Ended()
	time.Sleep(time.Millisecond)
	s.PowerOn()
}

// corruptLastAppend flips bits near the end of the log, checks the node's refusal, and then flips them back.
func (s *singleNode) corruptLastAppend() {
	s.process.Kill()
	segments, err := filepath.Glob(filepath.Join(store.GroupDir(s.dataDir(), 1), "wal", "*.wal"))
	must(err)
	path := segments[len(segments)-1]
	intact, err := os.ReadFile(path)
	must(err)

	const shortestAppend = 48 // bytes
	end := len(bytes.TrimRight(intact, "\x00"))
	bits := rand.Perm(8 * shortestAppend)[:2+rand.N(3)]
	flipAll := func() {
		for _, bit := range bits {
			s.flip(path, path, end-1-bit/8, bit%8)
		}
	}
	flipAll()
	corrupt, err := os.ReadFile(path)
	must(err)

	if err := s.start(); !errors.Is(err, engine.ErrDamaged) || !says(err, path) {
		fail("single node", "%d bits of its last append have flipped, and its start returns: %v", len(bits), err)
	}
	s.process.Kill()
	if now, _ := os.ReadFile(path); !bytes.Equal(now, corrupt) {
		fail("single node", "it has changed the corrupt file %s", path)
	}
	count("corrupt last append refused")
	flipAll()
}
