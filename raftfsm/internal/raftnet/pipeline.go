package raftnet

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// maxBufferedResponses bounds the responses that wait for Raft or for this replica's own disk. Only a leadership transfer makes
// that many. The pipeline then ends, and Raft falls back to one request at a time.
const maxBufferedResponses = 1024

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
	responses chan raft.AppendFuture
	once      sync.Once
	stop      chan struct{}
	done      chan struct{}

	sending chan struct{} // a lock of capacity 1, held during a send; it guards last
	last    lastSent
	askedAt time.Time
}

// AppendEntries sends the request, unless it only repeats the last one. The future is then nil, and Raft never reads it.
func (p *safePipeline) AppendEntries(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	p.sending <- struct{}{}
	defer func() { <-p.sending }()

	wasIdle := time.Since(p.askedAt) >= minIdle
	p.askedAt = time.Now()
	if wasIdle && p.last.isRepeatedBy(args, p.t.lostHeartbeats.Load()) {
		return nil, p.t.fenced()
	}
	return p.send(args, resp)
}

// send sends unless fenced. A response that is in flight at Fence is lost with its connection.
func (p *safePipeline) send(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	if err := p.t.fenced(); err != nil {
		return nil, err
	}
	p.last.set(args, p.t.lostHeartbeats.Load())

	p.t.CatchUps.notePipelined(p.peer, args)
	return p.AppendPipeline.AppendEntries(args, resp)
}

func (p *safePipeline) Consumer() <-chan raft.AppendFuture { return p.responses }

func (p *safePipeline) Close() error {
	p.t.pipelines.CompareAndDelete(p.peer, p)
	err := p.AppendPipeline.Close()
	p.once.Do(func() { close(p.stop) })
	<-p.done
	return err
}

// relay hands each response to Raft only once this replica has stored its entries. The leader sends entries while its disk still
// writes them, and Raft would otherwise count them as stored.
func (p *safePipeline) relay() {
	defer close(p.done)
	var queue []raft.AppendFuture
	var awaitingDisk bool
	var writeEnded <-chan struct{}
	for {
		if len(queue) == maxBufferedResponses {
			_ = p.AppendPipeline.Close() // Raft's next send fails, and it calls Close
			return
		}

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

// diskWait reports whether the oldest response must wait for this replica's own disk. writeEnded is nil if the write has failed,
// so that the response waits forever.
func (p *safePipeline) diskWait(queue []raft.AppendFuture) (writeEnded <-chan struct{}, mustWait bool) {
	if len(queue) == 0 {
		return nil, false
	}
	writeEnded, err := p.t.storing(queue[0].Request().Entries)
	return writeEnded, writeEnded != nil || err != nil
}
