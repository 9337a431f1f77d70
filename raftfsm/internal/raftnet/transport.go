package raftnet

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

const (
	// transportTimeout bounds each send and each wait for a response. A snapshot gets that much time for every 256 KiB.
	transportTimeout     = 10 * time.Second
	idleConnsPerPeer     = 3
	defaultMaxEntryBytes = 1 << 20
	// appendsInFlight is how many requests a pipeline sends before it waits for a response. The proposer has up to three entries in
	// flight, and a request without entries may be ahead of them.
	appendsInFlight = 4
)

var errFenced = errors.New("this replica has stopped")

type TransportConfig struct {
	// Heartbeat is Raft's HeartbeatTimeout. For that long after its start a node does not vote. It must be the same on all
	// nodes.
	Heartbeat time.Duration
	// VoteHold is how long a replica withholds its vote after each message from a leader. The leader lease must be shorter.
	VoteHold time.Duration
	// TransferTimeout bounds the wait for the target of a leadership transfer; 0 is 10 s.
	TransferTimeout time.Duration
	// LastEntry, if not nil, returns the end of this replica's log.
	LastEntry func() Position
	// MaxEntryBytes bounds an entry's data; 0 is 1 MiB.
	MaxEntryBytes int
	// Check, if not nil, verifies the data of a LogCommand, on the transport's goroutine.
	Check func(data []byte) error
	// Installing, if not nil, gets the bytes of each incoming snapshot and returns the reader that Raft uses
	// instead. A snapshot that is not needed is read, but not installed.
	Installing func(req *raft.InstallSnapshotRequest, body io.Reader, needed bool) io.Reader
	// Raft, if not nil, returns the replica's Raft, or nil until that runs. Log, the replica's log on disk, must be set together
	// with it.
	Raft func() *raft.Raft
	Log  raft.LogStore
	// Storing, if not nil, returns nil and nil if this replica's own disk has the entry. While the entry is being written it
	// returns a channel that is closed afterwards, and after a failed write an error.
	Storing func(index uint64) (<-chan struct{}, error)
	// Logger may be nil.
	Logger hclog.Logger
}

func (c *TransportConfig) fill() {
	c.TransferTimeout = cmp.Or(c.TransferTimeout, transportTimeout)
	c.MaxEntryBytes = cmp.Or(c.MaxEntryBytes, defaultMaxEntryBytes)
	if c.Raft == nil {
		c.Raft = func() *raft.Raft { return nil }
	}
	if c.Logger == nil {
		c.Logger = hclog.NewNullLogger()
	}
}

// Transport is Raft's network transport, made safe:
//
//   - Heartbeats go through Raft's main loop. Raft's fast path for them lets one early heartbeat of the next
//     term make an old leader log a write under the new term (hashicorp/raft #695): a double sale.
//   - A node does not vote for VoteHold after it has heard from a leader, whose lease relies on that. Nor does it vote for
//     one HeartbeatTimeout after its start, since it no longer knows when it last heard from one. See voteGate.
//   - Messages that would make Raft panic on its own goroutine, and end the embedder's process, never reach
//     Raft.
//   - A leader sends an entry while its own disk still writes it. A follower's response reaches Raft only when both
//     disks have the entry. See store.AheadLog.
//   - A peer that was away gets entries as soon as it responds to a heartbeat. See outages.
//   - A leader keeps the log that a follower needs after a snapshot. See CatchUps.
//   - A follower is told the commit index when it waits for it, and not again while it stays the same. See commit.go.
//   - Fence cuts the replica off.
//
// Transport embeds *raft.NetworkTransport, not the interface raft.Transport. That interface lacks the methods for pre-vote and
// Close, and Raft would silently do without them.
type Transport struct {
	*raft.NetworkTransport
	CatchUps CatchUps

	cfg     TransportConfig
	streams *streams
	out     chan raft.RPC
	votes   voteGate
	outages outages

	pipelines      sync.Map // raft.ServerID to *safePipeline
	roundTrips     roundTrips
	lostHeartbeats atomic.Uint64

	cut   atomic.Pointer[error]
	cutCh chan struct{}
	stop  chan struct{}
	done  chan struct{}
	drain sync.WaitGroup
	once  sync.Once
}

var (
	_ raft.Transport   = (*Transport)(nil)
	_ raft.WithPreVote = (*Transport)(nil)
	_ raft.WithClose   = (*Transport)(nil)
)

// NewTransport serves Raft over layer, which Close closes. The future of raft.Shutdown calls Close, too.
func NewTransport(layer raft.StreamLayer, cfg TransportConfig) *Transport {
	cfg.fill()
	s := newStreams(layer)
	t := &Transport{
		NetworkTransport: raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
			Logger: cfg.Logger, Stream: s, MaxPool: idleConnsPerPeer, Timeout: transportTimeout, MaxRPCsInFlight: appendsInFlight,
		}),
		cfg: cfg, streams: s, out: make(chan raft.RPC), votes: voteGate{hold: cfg.VoteHold, opens: time.Now().Add(cfg.Heartbeat)},
		cutCh: make(chan struct{}), stop: make(chan struct{}), done: make(chan struct{}),
	}
	go t.filter()
	return t
}

// SetHeartbeatHandler does nothing, so that heartbeats go through the main loop (hashicorp/raft #695). There
// they wait for fsync, which is why HeartbeatTimeout must not be below a second.
func (t *Transport) SetHeartbeatHandler(func(raft.RPC)) {}

func (t *Transport) Consumer() <-chan raft.RPC { return t.out }

func (t *Transport) Close() error {
	t.once.Do(func() { close(t.stop) })
	err := t.NetworkTransport.Close()
	<-t.done
	t.drain.Wait()
	return err
}

// Fence cuts this replica off permanently. It closes the connections before it returns, so that not even the response to the RPC
// being handled gets out. It may be called from any goroutine, Raft's own included.
func (t *Transport) Fence(err error) {
	err = fmt.Errorf("%w: %w", errFenced, err)
	if t.cut.CompareAndSwap(nil, &err) {
		close(t.cutCh)
	}
	t.streams.cut(err)
}

func (t *Transport) Fenced() bool { return t.fenced() != nil }

func (t *Transport) fenced() error {
	if p := t.cut.Load(); p != nil {
		return *p
	}
	return nil
}

// unfenced checks the fence after send too: a response that arrives after Fence does not count.
func (t *Transport) unfenced(send func() error) error {
	if err := t.fenced(); err != nil {
		return err
	}
	if err := send(); err != nil {
		return err
	}
	return t.fenced()
}

func (t *Transport) storing(entries []*raft.Log) (<-chan struct{}, error) {
	if t.cfg.Storing == nil || len(entries) == 0 {
		return nil, nil
	}
	return t.cfg.Storing(entries[len(entries)-1].Index)
}

func (t *Transport) awaitStored(entries []*raft.Log) error {
	for {
		ended, err := t.storing(entries)
		if ended == nil {
			return err
		}
		select {
		case <-ended:
		case <-t.cutCh:
			return t.fenced()
		case <-t.stop:
			return raft.ErrTransportShutdown
		}
	}
}

const (
	isInstalling  = true
	notInstalling = false
)

// AppendEntries returns only when this replica's own disk has the entries too. A failed call with entries may wait until the
// follower is back.
func (t *Transport) AppendEntries(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	return t.unfenced(func() error {
		if isHeartbeat(args) {
			return t.heartbeat(id, target, args, resp)
		}
		if err := t.NetworkTransport.AppendEntries(id, target, args, resp); err != nil {
			t.CatchUps.forget(id) // it may be away for long
			t.awaitReturn(id, args.Term)
			return err
		}
		t.outages.end(id)
		if resp.Success {
			t.CatchUps.note(id, args.PrevLogEntry+uint64(len(args.Entries)), notInstalling)
		}
		return t.awaitStored(args.Entries)
	})
}

func (t *Transport) RequestPreVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	return t.unfenced(func() error { return t.NetworkTransport.RequestPreVote(id, target, args, resp) })
}

func (t *Transport) InstallSnapshot(id raft.ServerID, target raft.ServerAddress, args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	return t.unfenced(func() error {
		t.CatchUps.note(id, args.LastLogIndex, isInstalling)
		if err := t.NetworkTransport.InstallSnapshot(id, target, args, resp, data); err != nil {
			t.CatchUps.forget(id) // the next attempt sends the newest snapshot
			releaseSnapshot(data)
			t.awaitReturn(id, args.Term)
			return err
		}
		t.CatchUps.note(id, args.LastLogIndex, notInstalling)
		return nil
	})
}

func (t *Transport) filter() {
	defer close(t.done)
	for {
		select {
		case rpc := <-t.NetworkTransport.Consumer():
			t.handle(rpc)
		case <-t.stop:
			return
		}
	}
}

func (t *Transport) handle(rpc raft.RPC) {
	if err := t.admit(rpc.Command); err != nil {
		t.refuse(rpc, err)
		return
	}
	switch req := rpc.Command.(type) {
	case *raft.InstallSnapshotRequest:
		t.handleSnapshot(rpc, req)
		return
	case *raft.AppendEntriesRequest:
		t.skipApplied(req)
	}
	t.forward(rpc)
}

func (t *Transport) forward(rpc raft.RPC) {
	select {
	case t.out <- rpc:
	case <-t.cutCh:
		t.refuse(rpc, t.fenced())
	case <-t.stop:
		t.refuse(rpc, raft.ErrTransportShutdown)
	}
}

// admit returns an error if Raft must not see a request, and tells the vote gate of each contact from a leader.
func (t *Transport) admit(cmd any) error {
	if err := t.fenced(); err != nil {
		return err
	}
	switch req := cmd.(type) {
	case *raft.RequestVoteRequest:
		return t.votes.admitVote(req)
	case *raft.RequestPreVoteRequest:
		return t.votes.admitPreVote()
	case *raft.TimeoutNowRequest:
		leaderLogEnd := transferEnd(req)
		t.votes.standing(&leaderLogEnd)
	case *raft.AppendEntriesRequest:
		if err := checkAppend(req, t.cfg.MaxEntryBytes, t.cfg.Check); err != nil {
			return err
		}
		t.votes.heard(req.ID, req.Term)
		// Raft acknowledges entries that it already has without storing them again, but a replica that has just led may still be
		// writing them.
		return t.awaitStored(req.Entries)
	case *raft.InstallSnapshotRequest:
		if err := checkInstall(req); err != nil {
			return err
		}
		t.votes.heard(req.ID, req.Term)
	}
	return nil
}

func (t *Transport) refuse(rpc raft.RPC, err error) {
	isRoutine := errors.Is(err, errVoteHeld) || errors.Is(err, errOvertaken) || errors.Is(err, errFenced)
	if !isRoutine {
		t.cfg.Logger.Warn("a Raft message from another node was refused", "type", fmt.Sprintf("%T", rpc.Command), "error", err)
	}
	t.respond(rpc, nil, err)
}

// respond responds instead of Raft. A snapshot's bytes follow its request on the same connection. They must be drained first, or
// they would be parsed as the next request (hashicorp/raft #212). That can take long, and other peers should not wait for it.
func (t *Transport) respond(rpc raft.RPC, response any, err error) {
	if rpc.Reader == nil {
		rpc.Respond(response, err)
		return
	}
	t.drain.Go(func() {
		if _, cerr := io.Copy(io.Discard, rpc.Reader); cerr != nil {
			err = errors.Join(err, cerr) // the connection is gone, nobody reads this
		}
		rpc.Respond(response, err)
	})
}
