package raftnet

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"go.uber.org/goleak"

	"github.com/usherhq/usher/raftfsm/testkit"
)

// hashicorp/raft #612: while Raft reads no answers it must still be able to send. The answers that it reads
// later come in order.
func TestTransportPipelineCannotBeWedged(t *testing.T) {
	defer goleak.VerifyNone(t)
	const requests = 200
	p := newTwoPeers(t, TransportConfig{}, respondOK)
	defer p.close(t)
	pipe, err := p.a.AppendEntriesPipeline("b", p.b.LocalAddr())
	if err != nil {
		t.Fatal(err)
	}
	sent := make(chan error, 1)
	go func() {
		for i := range requests {
			req := heartbeat
			req.PrevLogEntry, req.LeaderCommitIndex = uint64(i), uint64(i)
			if _, err := pipe.AppendEntries(&req, new(raft.AppendEntriesResponse)); err != nil {
				sent <- err
				return
			}
		}
		sent <- nil
	}()
	select {
	case err := <-sent:
		if err != nil {
			t.Error(err)
		}
	case <-time.After(30 * time.Second):
		t.Error("the sender waits for somebody to take the responses")
	}
	for i := range requests {
		select {
		case f := <-pipe.Consumer():
			if f.Request().PrevLogEntry != uint64(i) || !f.Response().Success {
				t.Fatalf("answer %d is %+v to %+v", i, f.Response(), f.Request())
			}
		case <-time.After(30 * time.Second):
			t.Fatalf("%d of %d answers came", i, requests)
		}
	}
	testkit.Close(t, pipe)
	testkit.Close(t, pipe)
}

// During a leadership transfer Raft sends without a break, and reads nothing while this replica's own disk lacks an entry.
func TestTransportPipelineEndsWhenResponsesPileUp(t *testing.T) {
	defer goleak.VerifyNone(t)
	p := newTwoPeers(t, TransportConfig{}, respondOK)
	defer p.close(t)
	p.a.cfg.Storing = func(uint64) (<-chan struct{}, error) { return nil, errors.New("the write failed") }
	pipe, err := p.a.AppendEntriesPipeline("b", p.b.LocalAddr())
	if err != nil {
		t.Fatal(err)
	}
	defer testkit.Close(t, pipe)
	var ended atomic.Bool
	go func() {
		defer ended.Store(true)
		for req, err := appendOf(&raft.Log{Index: 1, Term: 1, Type: raft.LogNoop}), error(nil); err == nil; {
			_, err = pipe.AppendEntries(req, new(raft.AppendEntriesResponse))
		}
	}()
	testkit.Eventually(t, "the sender gets an error", ended.Load)
}

// Close ends a call of AppendEntries that waits for a silent peer.
func TestTransportPipelineCloseFreesItsSender(t *testing.T) {
	defer goleak.VerifyNone(t)
	hold := make(chan struct{})
	p := newTwoPeers(t, TransportConfig{}, func(rpc raft.RPC) { <-hold; respondOK(rpc) })
	pipe, err := p.a.AppendEntriesPipeline("b", p.b.LocalAddr())
	if err != nil {
		t.Fatal(err)
	}
	sent := make(chan error, 1)
	go func() {
		for req := appendOf(&raft.Log{Index: 1, Term: 1, Type: raft.LogNoop}); ; {
			if _, err := pipe.AppendEntries(req, new(raft.AppendEntriesResponse)); err != nil {
				sent <- err
				return
			}
		}
	}()
	time.Sleep(20 * time.Millisecond)
	testkit.Close(t, pipe)
	select {
	case <-sent:
	case <-time.After(30 * time.Second):
		t.Error("its sender is still waiting")
	}
	close(hold)
	p.close(t)
}
