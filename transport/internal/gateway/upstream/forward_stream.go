package upstream

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

const (
	// streamCost is the bytes that a stream is charged to its caller's share of memory. By default that bounds the upstream
	// connections of all visitors and buyers to about 900.
	streamCost = 96 << 10
	streamWait = 5 * time.Second // for that share
	// writePause is how long a client may take to read one piece of a download.
	writePause = 30 * time.Second
)

// stream passes a request and its response through without keeping either. The node applies its limits to their sizes.
func (f *Forwarder) stream(r *dispatch.Request) (dispatch.Response, error) {
	client, encoded := f.clientOf(r)
	c := callOf(r, encoded)
	party := r.Party()
	c.Base = r.BasePath()
	return dispatch.Response{Stream: func(w http.ResponseWriter, in *http.Request) error {
		share, err := f.Budget.Requests.Wait(in.Context(), party, streamCost, streamWait)
		if err != nil {
			return err
		}
		defer share.Release()

		body := &upload{from: in.Body, control: http.NewResponseController(w)}
		length := in.ContentLength
		if c.IsRead() {
			length = 0
		}
		defer body.end()
		wait := awaitUpstream(r, c)
		res, err := f.Mirrors.Upstream.RoundTrip(in.Context(), client.Address, c, body, length)
		wait.end()
		_ = body.control.SetWriteDeadline(time.Now().Add(writePause))
		if err != nil {
			if bodyErr := body.failed.Load(); bodyErr != nil {
				return bodyErr
			}
			return err
		}
		defer res.Body.Close()
		download(w, res)
		return nil
	}}, nil
}

// upload reads a client's request body for the upstream.
type upload struct {
	from    io.Reader
	control *http.ResponseController
	failed  atomic.Pointer[problem.Problem]
	// complete is set at EOF. net/http's client calls Read once more, when the server may have closed the body, and that error
	// would cut off the response.
	complete bool

	mu    sync.Mutex
	ended bool // the handler has returned, but net/http's client may still read
}

func (u *upload) Read(to []byte) (int, error) {
	if u.complete {
		return 0, io.EOF
	}
	if !u.setDeadline(time.Now().Add(request.BodyTimeout)) {
		return 0, http.ErrBodyReadAfterClose
	}
	n, err := u.from.Read(to)
	switch {
	case err == io.EOF:
		u.complete = true
		u.setDeadline(time.Time{}) // net/http would otherwise cancel the request's context
	case errors.Is(err, os.ErrDeadlineExceeded):
		u.failed.Store(&problem.Problem{Kind: problem.BodyTooSlow, Detail: fmt.Sprintf("the body paused for %v", request.BodyTimeout)})
	case err != nil:
		u.failed.Store(problem.BadField("body", "ended before it was complete"))
	}
	return n, err
}

func (u *upload) setDeadline(t time.Time) (open bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if !u.ended {
		_ = u.control.SetReadDeadline(t)
		_ = u.control.SetWriteDeadline(time.Time{}) // the upstream limits how long the whole call takes
	}
	return !u.ended
}

func (u *upload) end() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.ended = true
}

// download relays a response. If the response is cut off, it aborts the client's connection, to show that it is incomplete.
func download(w http.ResponseWriter, res *http.Response) {
	for name, values := range res.Header {
		if name == "Vary" {
			values = append(w.Header()[name], values...)
		}
		w.Header()[name] = values
	}
	w.WriteHeader(res.StatusCode)
	control := http.NewResponseController(w)
	piece := make([]byte, 2*limits.SmallBody)
	for {
		n, err := res.Body.Read(piece)
		if n > 0 {
			_ = control.SetWriteDeadline(time.Now().Add(writePause))
			if _, err := w.Write(piece[:n]); err != nil {
				return
			}
		}
		if err == io.EOF {
			return
		}
		_ = control.Flush()
		if err != nil {
			panic(http.ErrAbortHandler)
		}
	}
}

// errDownload means that a response is a download of any length, and so has only its Type.
var errDownload = errors.New("forward: the response is a stream")

func readWhole(ctx context.Context, u *Upstream, from netip.Addr, c *link.Call) (link.Response, error) {
	res, err := u.RoundTrip(ctx, from, c, nil, 0)
	if err != nil {
		return link.Response{}, err
	}
	defer res.Body.Close()
	if res.Header["Content-Disposition"] != nil {
		return link.Response{Type: res.Header.Get("Content-Type")}, errDownload
	}
	body, err := io.ReadAll(res.Body)
	if err != nil {
		return link.Response{}, fmt.Errorf("%w: the node's response was cut off", engine.ErrNoQuorum)
	}
	return link.Response{Status: res.StatusCode, Header: res.Header, Body: body}, nil
}
