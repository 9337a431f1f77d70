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

// This file is the transport of one replica's Raft. It sends Raft's requests to the other nodes, and filters the requests that
// arrive. Two terms recur. A replica is fenced when a fault has cut it off from its group permanently. The leader lease is a short
// time after each commit in which a leader serves from memory, relying on no other leader being elected.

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

// TransportConfig configures a Transport.
type TransportConfig struct {
	// Heartbeat is Raft's HeartbeatTimeout. For that long after its start a node does not vote. It must be the same on all
	// nodes.
	Heartbeat time.Duration
	// VoteHold is how long a replica withholds its vote after each message from a leader. The leader lease must be shorter.
	VoteHold time.Duration
	// TransferTimeout bounds the wait for the target of a leadership transfer; 0 is 10 s.
	TransferTimeout time.Duration
	// LastEntry, if not nil, returns the end of this replica's log. It is called during a leadership transfer.
	LastEntry func() Position
	// MaxEntryBytes bounds an entry's data; 0 is 1 MiB.
	MaxEntryBytes int
	// Check verifies the data of a LogCommand. It is called from the transport's goroutine. Nil
	// checks nothing.
	Check func(data []byte) error
	// Installing, if not nil, gets the bytes of each incoming snapshot and returns the reader that Raft uses
	// instead. A snapshot that is not needed is read, but not installed.
	Installing func(req *raft.InstallSnapshotRequest, body io.Reader, needed bool) io.Reader
	// Raft, if not nil, returns the replica's Raft, or nil until that runs. Log is the replica's log on disk, and must be set
	// together with Raft. The transport uses both to recognize entries and snapshots that a leader sends twice.
	Raft func() *raft.Raft
	Log  raft.LogStore
	// Storing, if not nil, tells whether this replica's own disk has the entry with this index. It returns nil and nil if so, a
	// channel that is closed at the end of the write while the entry is being written, and an error if the write has failed.
	Storing func(index uint64) (<-chan struct{}, error)
	// Logger may be nil: then nothing is logged.
	Logger hclog.Logger
}

// fill replaces zero values by their defaults.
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
//   - A peer that was away gets entries as soon as it responds to a heartbeat. See outages.go.
//   - A leader keeps the log that a follower needs after a snapshot. See catchup.go.
//   - A follower is told the commit index when it waits for it, and not again while it stays the same. See commit.go.
//   - Fence cuts the replica off.
//
// Transport embeds *raft.NetworkTransport, not the interface raft.Transport. That interface lacks the methods for pre-vote and
// Close, and Raft would silently do without them. Raft calls the sending methods from many goroutines, and reads Consumer from its
// main one.
type Transport struct {
	*raft.NetworkTransport
	CatchUps CatchUps // the followers for which the leader keeps old entries

	cfg     TransportConfig
	streams *streams      // the connections, which Fence closes
	out     chan raft.RPC // the incoming requests that have passed the filter
	votes   voteGate      // withholds this replica's vote
	outages outages       // the peers to which replication is failing

	pipelines      sync.Map      // the open *safePipeline of each raft.ServerID
	roundTrips     roundTrips    // the estimated delay to each peer
	lostHeartbeats atomic.Uint64 // counts the failed heartbeats to all peers

	cut   atomic.Pointer[error] // the error of Fence, or nil
	cutCh chan struct{}         // closed by Fence
	stop  chan struct{}         // closed by Close
	done  chan struct{}         // closed when the goroutine filter has ended
	drain sync.WaitGroup        // counts the goroutines that discard the bytes of snapshots
	once  sync.Once             // closes stop
}

var (
	_ raft.Transport   = (*Transport)(nil)
	_ raft.WithPreVote = (*Transport)(nil)
	_ raft.WithClose   = (*Transport)(nil)
)

// NewTransport serves Raft over layer. Close ends the transport's goroutine and closes layer. The future of
// raft.Shutdown calls Close, too.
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

// Consumer returns the channel of the RPCs that Raft may see.
func (t *Transport) Consumer() <-chan raft.RPC { return t.out }

// Close ends all connections and the transport's goroutine.
func (t *Transport) Close() error {
	t.once.Do(func() { close(t.stop) })
	err := t.NetworkTransport.Close()
	<-t.done
	t.drain.Wait()
	return err
}

// Fence cuts this replica off permanently, because of err. It closes the connections before it returns, so that not
// even the response to the RPC being handled gets out. Each later call fails. Fence may be called from any goroutine,
// Raft's own included.
func (t *Transport) Fence(err error) {
	err = fmt.Errorf("%w: %w", errFenced, err)
	if t.cut.CompareAndSwap(nil, &err) {
		close(t.cutCh)
	}
	t.streams.cut(err)
}

// Fenced reports whether Fence was called.
func (t *Transport) Fenced() bool { return t.fenced() != nil }

func (t *Transport) fenced() error {
	if p := t.cut.Load(); p != nil {
		return *p
	}
	return nil
}

// unfenced calls send and checks the fence before and after it: a response that arrives after Fence does not count.
func (t *Transport) unfenced(send func() error) error {
	if err := t.fenced(); err != nil {
		return err
	}
	if err := send(); err != nil {
		return err
	}
	return t.fenced()
}

// storing asks TransportConfig.Storing about the last of the entries. Two nil results mean that this replica's disk has them all.
func (t *Transport) storing(entries []*raft.Log) (<-chan struct{}, error) {
	if t.cfg.Storing == nil || len(entries) == 0 {
		return nil, nil
	}
	return t.cfg.Storing(entries[len(entries)-1].Index)
}

// awaitStored waits until this replica's own disk has all of the entries.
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

// These constants tell CatchUps.note whether a follower is being sent a snapshot.
const (
	isInstalling  = true
	notInstalling = false
)

// AppendEntries sends entries or a heartbeat, unless the transport is fenced. It records the follower's progress, and returns
// only when this replica's own disk has the entries too. A failed call with entries may wait until the follower is back.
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

// RequestPreVote sends the RPC, unless the transport is fenced.
func (t *Transport) RequestPreVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	return t.unfenced(func() error { return t.NetworkTransport.RequestPreVote(id, target, args, resp) })
}

// InstallSnapshot sends a snapshot, unless the transport is fenced. The entries after the snapshot are kept for the follower
// meanwhile.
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

// filter is the goroutine that receives all incoming RPCs, until Close.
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

// handle refuses an RPC that Raft must not see, and forwards any other.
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

// forward hands an RPC to Raft.
func (t *Transport) forward(rpc raft.RPC) {
	select {
	case t.out <- rpc:
	case <-t.cutCh:
		t.refuse(rpc, t.fenced())
	case <-t.stop:
		t.refuse(rpc, raft.ErrTransportShutdown)
	}
}

// admit returns an error if Raft must not see a request. It also tells the vote gate of each contact from a leader.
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
		// Raft acknowledges entries that it already has without storing them again. If this replica has just been the leader, its
		// disk may still be writing those entries, so wait for that write.
		return t.awaitStored(req.Entries)
	case *raft.InstallSnapshotRequest:
		if err := checkInstall(req); err != nil {
			return err
		}
		t.votes.heard(req.ID, req.Term)
	}
	return nil
}

// refuse responds with err.
func (t *Transport) refuse(rpc raft.RPC, err error) {
	isRoutine := errors.Is(err, errVoteHeld) || errors.Is(err, errOvertaken) || errors.Is(err, errFenced)
	if !isRoutine {
		t.cfg.Logger.Warn("a Raft message from another node was refused", "type", fmt.Sprintf("%T", rpc.Command), "error", err)
	}
	t.respond(rpc, nil, err)
}

// respond responds instead of Raft. A snapshot's bytes follow its request on the same connection. They must be drained first,
// or they would be parsed as the next request (hashicorp/raft #212). That can take long, so a separate goroutine does
// it and other peers need not wait.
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
