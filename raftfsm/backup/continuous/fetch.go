package continuous

import (
	"context"
	"io"
	"iter"
	"sync"
)

// fetchesAtOnce is how many objects a restore reads ahead. Most segments are small, so their time is the store's latency.
const fetchesAtOnce = 16

// fetch yields objects in order, reading ahead. It ends early if ctx ends.
func (r *restorer) fetch(ctx context.Context, names []string) iter.Seq[fetched] {
	return func(yield func(fetched) bool) {
		var wg sync.WaitGroup
		defer wg.Wait()
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		var ahead []<-chan fetched
		for len(names)+len(ahead) > 0 && ctx.Err() == nil {
			for len(names) > 0 && len(ahead) < fetchesAtOnce {
				ahead = append(ahead, r.startDownload(ctx, &wg, names[0]))
				names = names[1:]
			}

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

type fetched struct {
	object
	err error
}

func (f *fetched) records(groups int) ([]record, error) {
	if f.err != nil {
		return nil, f.err
	}
	return decodeRecords(f.name, f.payload, groups)
}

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
