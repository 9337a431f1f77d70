package raftnet

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// This file wraps Raft's pipeline, the connection over which a leader sends entries to one follower without waiting for each
// response. The wrapper avoids a deadlock in Raft, drops requests that say nothing new, and holds a response back until the
// leader's own disk has the entries too. The leader sends entries while its disk still writes them, and Raft would otherwise count
// them as stored. Like the transport, a pipeline sends nothing once the replica is fenced, which means that a fault has cut it off
// from its group permanently.

// maxBufferedResponses bounds the responses that a pipeline buffers while Raft is not reading them, or while they wait for this
// replica's own disk. Only a leadership transfer, in which Raft sends without a break, makes that many. The pipeline then
// ends, and Raft falls back to one request at a time.
const maxBufferedResponses = 1024

// AppendEntriesPipeline opens a pipeline that Fence cuts as well, and that cannot deadlock.
func (t *Transport) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	if err := t.fenced(); err != nil {
		return nil, err
	}
	inner, err := t.NetworkTransport.AppendEntriesPipeline(id, target)
	if err != nil {
		return nil, err
	}
	p := &safePipeline{
		AppendPipeline: inner, t: t, peer: id, responses: make(chan raft.AppendFuture),
		stop: make(chan struct{}), done: make(chan struct{}), sending: make(chan struct{}, 1),
	}
	t.pipelines.Store(id, p)
	go p.relay()
	return p, nil
}

// safePipeline always reads the peer's responses. Raft's own pipeline hands each response to Raft before it reads the
// next one, and Raft stops reading after a response with a newer term or a rejection. If Raft is sending at that
// moment, sender, reader and Raft deadlock (hashicorp/raft #612): the peer gets no more entries, and Shutdown never
// returns.
//
// Raft calls AppendEntries from one goroutine and reads Consumer from another. The first of them to end calls
// Close.
type safePipeline struct {
	raft.AppendPipeline
	t         *Transport
	peer      raft.ServerID
	responses chan raft.AppendFuture // from relay to Raft
	once      sync.Once              // closes stop
	stop      chan struct{}          // tells relay to end
	done      chan struct{}          // closed when relay has ended

	sending chan struct{} // a lock of capacity 1, held during a send; it guards last
	last    lastSent      // the last request that was sent
	askedAt time.Time     // when Raft last called AppendEntries
}

// AppendEntries sends the request, unless it only repeats the last one. The future is then nil, and Raft never reads it.
func (p *safePipeline) AppendEntries(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	p.sending <- struct{}{}
	defer func() { <-p.sending }()

	// A repetition is dropped only after a pause. During a leadership transfer Raft asks without a break, and would spin if its
	// requests were not sent.
	wasIdle := time.Since(p.askedAt) >= minIdle
	p.askedAt = time.Now()
	if wasIdle && p.last.isRepeatedBy(args, p.t.lostHeartbeats.Load()) {
		return nil, p.t.fenced()
	}
	return p.send(args, resp)
}

// send sends unless fenced. A response that is in flight at the time of Fence is lost with its connection.
func (p *safePipeline) send(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	if err := p.t.fenced(); err != nil {
		return nil, err
	}
	p.last.set(args, p.t.lostHeartbeats.Load())

	// CatchUps keeps the leader from deleting entries that a lagging follower still needs, so tell it how far this follower is.
	p.t.CatchUps.notePipelined(p.peer, args)
	return p.AppendPipeline.AppendEntries(args, resp)
}

// Consumer returns the channel of the responses, in the order of the requests.
func (p *safePipeline) Consumer() <-chan raft.AppendFuture { return p.responses }

// Close ends the connection.
func (p *safePipeline) Close() error {
	p.t.pipelines.CompareAndDelete(p.peer, p)
	err := p.AppendPipeline.Close()
	p.once.Do(func() { close(p.stop) })
	<-p.done
	return err
}

// relay is the goroutine that queues the peer's responses, and hands each to Raft once this replica has stored its entries.
func (p *safePipeline) relay() {
	defer close(p.done)
	var queue []raft.AppendFuture
	var awaitingDisk bool          // this replica's own disk does not have the entries of queue[0] yet
	var writeEnded <-chan struct{} // closed at the end of their write; nil if it failed
	for {
		if len(queue) == maxBufferedResponses {
			_ = p.AppendPipeline.Close() // Raft's next send fails, and it calls Close
			return
		}

		// Offer the oldest response to Raft, if it is ready. A nil channel is never chosen.
		var out chan raft.AppendFuture
		var next raft.AppendFuture
		if len(queue) > 0 && !awaitingDisk {
			out = p.responses
			next = queue[0]
		}
		select {
		case f := <-p.AppendPipeline.Consumer():
			queue = append(queue, f)
			if len(queue) == 1 {
				writeEnded, awaitingDisk = p.diskWait(queue)
			}
		case <-writeEnded:
			writeEnded, awaitingDisk = p.diskWait(queue)
		case out <- next:
			queue = queue[1:]
			writeEnded, awaitingDisk = p.diskWait(queue)
		case <-p.stop:
			return
		}
	}
}

// diskWait reports whether the oldest response in queue must wait, because this replica's own disk lacks its entries. writeEnded
// is then closed at the end of their write. It is nil if the write has failed, so that the response waits forever.
func (p *safePipeline) diskWait(queue []raft.AppendFuture) (writeEnded <-chan struct{}, mustWait bool) {
	if len(queue) == 0 {
		return nil, false
	}
	writeEnded, err := p.t.storing(queue[0].Request().Entries)
	return writeEnded, writeEnded != nil || err != nil
}
