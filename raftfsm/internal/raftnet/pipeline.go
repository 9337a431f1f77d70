package raftnet

import (
	"sync"

	"github.com/hashicorp/raft"
)

// pipelineAnswers bounds the responses that a pipeline buffers while Raft is not reading them, or while they wait for this
// replica's own disk. Only a leadership transfer, in which Raft sends without a break, makes that many. The pipeline then
// ends, and Raft falls back to one request at a time.
const pipelineAnswers = 1024

// AppendEntriesPipeline opens a pipeline that Fence cuts as well, and that cannot deadlock.
func (t *Transport) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	if err := t.fenced(); err != nil {
		return nil, err
	}
	inner, err := t.NetworkTransport.AppendEntriesPipeline(id, target)
	if err != nil {
		return nil, err
	}
	p := &safePipeline{AppendPipeline: inner, t: t, answers: make(chan raft.AppendFuture), stop: make(chan struct{}), done: make(chan struct{})}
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
	t       *Transport
	answers chan raft.AppendFuture
	once    sync.Once
	stop    chan struct{}
	done    chan struct{} // closed when relay has ended
}

// AppendEntries sends unless fenced. A response that is in flight at the time of Fence is lost with its connection.
func (p *safePipeline) AppendEntries(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	if err := p.t.fenced(); err != nil {
		return nil, err
	}
	return p.AppendPipeline.AppendEntries(args, resp)
}

// Consumer returns the channel of the responses, in the order of the requests.
func (p *safePipeline) Consumer() <-chan raft.AppendFuture { return p.answers }

// Close ends the connection.
func (p *safePipeline) Close() error {
	err := p.AppendPipeline.Close()
	p.once.Do(func() { close(p.stop) })
	<-p.done
	return err
}

func (p *safePipeline) relay() {
	defer close(p.done)
	var queue []raft.AppendFuture
	var held bool             // this replica's own disk does not have the entries of queue[0] yet
	var ended <-chan struct{} // closed at the end of their write; nil if it failed
	look := func() {
		if held = false; len(queue) > 0 {
			var err error
			ended, err = p.t.storing(queue[0].Request().Entries)
			held = ended != nil || err != nil
		}
	}
	for {
		if len(queue) == pipelineAnswers {
			_ = p.AppendPipeline.Close() // Raft's next send fails, and it calls Close
			return
		}
		out, next := p.answers, raft.AppendFuture(nil)
		if len(queue) > 0 {
			next = queue[0]
		}
		if len(queue) == 0 || held {
			out = nil
		}
		select {
		case f := <-p.AppendPipeline.Consumer():
			if queue = append(queue, f); len(queue) == 1 {
				look()
			}
		case <-ended:
			look()
		case out <- next:
			queue = queue[1:]
			look()
		case <-p.stop:
			return
		}
	}
}
