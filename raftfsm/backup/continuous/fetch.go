package continuous

import (
	"context"
	"io"
	"iter"
	"sync"
)

// This file downloads the objects of a backup for a restore. It keeps several downloads in flight, but delivers the objects in
// order. A restorer is the state of one restore.

// fetchesAtOnce is how many objects a restore reads ahead. Most segments are small, so their time is the store's latency.
const fetchesAtOnce = 16

// fetch yields objects in order, and reports the progress. It reads ahead. It ends early if ctx ends.
func (r *restorer) fetch(ctx context.Context, names []string) iter.Seq[fetched] {
	return func(yield func(fetched) bool) {
		var wg sync.WaitGroup
		defer wg.Wait()
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		var ahead []<-chan fetched // the downloads in flight, in order
		for len(names)+len(ahead) > 0 && ctx.Err() == nil {
			// Start downloads until fetchesAtOnce are in flight.
			for len(names) > 0 && len(ahead) < fetchesAtOnce {
				ahead = append(ahead, r.startDownload(ctx, &wg, names[0]))
				names = names[1:]
			}

			// Wait for the oldest download, and decrypt and yield its object.
			f := <-ahead[0]
			ahead = ahead[1:]
			if f.err == nil {
				f.payload, f.err = f.open(r.Decrypt)
			}
			r.done++
			if r.Progress != nil {
				r.Progress(r.done, r.total)
			}
			if !yield(f) {
				return
			}
		}
	}
}

// startDownload gets an object on a goroutine of wg, and returns the channel that will deliver it.
func (r *restorer) startDownload(ctx context.Context, wg *sync.WaitGroup, name string) <-chan fetched {
	result := make(chan fetched, 1)
	wg.Go(func() {
		o, err := r.location.get(ctx, name)
		if err != nil {
			result <- fetched{err: err}
			return
		}
		result <- fetched{object: *o}
	})
	return result
}

// fetched is an object with its plain payload, or an error.
type fetched struct {
	object
	err error
}

// records decodes the payload as log entries and times, or returns the error of the download. groups is the number of Raft groups.
func (f *fetched) records(groups int) ([]record, error) {
	if f.err != nil {
		return nil, f.err
	}
	return decodeRecords(f.name, f.payload, groups)
}

// chunkReader reads the chunks of a snapshot as one stream.
type chunkReader struct {
	next func() (fetched, bool)
	data []byte
	err  error
}

func (p *chunkReader) Read(b []byte) (int, error) {
	for len(p.data) == 0 && p.err == nil {
		f, ok := p.next()
		if !ok {
			return 0, io.EOF
		}
		p.data, p.err = f.payload, f.err
	}
	n := copy(b, p.data)
	p.data = p.data[n:]
	return n, p.err
}
