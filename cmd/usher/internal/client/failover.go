package client

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
)

const (
	// probePath is a cheap read that needs a majority, and no permission. A node that is paused or cut off does not answer it.
	probePath    = "/v1/events?limit=1&consistency=linearizable"
	probeTimeout = 10 * time.Second // longer than a node waits for a leader
	// silenceTimeout is how long a server may leave a request or a probe unanswered before the next server is probed too.
	silenceTimeout = time.Second
)

var errAbandoned = errors.New("it does not respond, and another server does")

// serverList is the value of --server, if that names several nodes. Requests go to one of them until it fails.
type serverList struct {
	urls    []*url.URL
	current atomic.Int64
	lastOK  atomic.Int64 // when the current server has last responded, in Unix nanoseconds
}

// AtAny is [At] for addresses that are separated by commas.
func AtAny(flag, addrs, example string) (a *API, err error) {
	var urls []*url.URL
	for addr := range strings.SplitSeq(addrs, ",") {
		one, err := At(flag, addr, example)
		if err != nil {
			return nil, err
		}
		if a == nil {
			a = one
		}
		urls = append(urls, one.Base)
	}
	if len(urls) > 1 {
		a.list = &serverList{urls: urls}
		a.identity = &identity{wanted: liveCluster, isolated: make([]bool, len(urls))}
	}
	return a, nil
}

func (a *API) HasSeveral() bool { return a.list != nil }

func (a *API) server() *url.URL {
	if a.list == nil {
		return a.Base
	}
	return a.list.urls[a.list.current.Load()]
}

func (a *API) onlyAt(index int) *API {
	one := *a
	one.list = nil
	one.Base = a.list.urls[index]
	return &one
}

// failOver makes a request with send at a server that passes the probe. After a network error, a 503 or a 401 it goes on to the next, twice around
// the list at most, unless that could apply a write twice. The context that send gets stays valid for a response's body.
func (a *API) failOver(ctx context.Context, method string, send func(context.Context, *API) error) (err error) {
	isRead := method == http.MethodGet
	if a.list == nil {
		traced, sent := countSends(ctx)
		err = send(traced, a)
		return withDoubt(err, !isRead && mayHaveApplied(sent(), err), a.header.Get("Idempotency-Key"))
	}
	if !isRead && a.makesKeys {
		a = a.Keyed(rand.Text())
	}
	key := a.header.Get("Idempotency-Key")
	repeatable := isRead || key != ""

	list := a.list
	index := int(list.current.Load())
	inDoubt := false // an attempt may have been applied, or may still be
	for range 2 * len(list.urls) {
		if time.Since(time.Unix(0, list.lastOK.Load())) > silenceTimeout {
			index = a.firstHealthy(ctx, index)
		}
		list.current.Store(int64(index))
		var sent int
		sent, err = a.attempt(ctx, index, repeatable, send)
		inDoubt = inDoubt || !isRead && mayHaveApplied(sent, err)
		a.identity.noteRefusal(index, err)
		if !isServersFault(err) {
			list.lastOK.Store(time.Now().UnixNano())
			break
		}
		list.lastOK.Store(0)
		if ctx.Err() != nil || inDoubt && !repeatable {
			break
		}
		index = (index + 1) % len(list.urls)
	}
	return withDoubt(err, inDoubt, key)
}

// countSends returns a context for a request, and a function that returns how often a server may have got it: net/http itself repeats
// one with a key if its connection breaks.
func countSends(ctx context.Context) (_ context.Context, sent func() int) {
	var connections atomic.Int64
	traced := httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connections.Add(1) }})
	return traced, func() int { return int(connections.Load()) }
}

// attempt calls send for one server, and returns how often that server may have got the request. It gives a repeatable request up if the
// server stops responding.
func (a *API) attempt(ctx context.Context, index int, repeatable bool, send func(context.Context, *API) error) (sent int, err error) {
	ctx, sends := countSends(ctx)
	sending, abandon := context.WithCancelCause(ctx)
	watching, stopWatching := context.WithCancel(context.Background()) // without the trace, which the probes would trigger
	defer stopWatching()
	go func() {
		for repeatable && cli.Sleep(watching, silenceTimeout) {
			if a.firstHealthy(watching, index) != index && watching.Err() == nil {
				abandon(errAbandoned)
			}
		}
	}()
	err = send(sending, a.onlyAt(index))
	return sends(), err
}

// firstHealthy returns the server that passes the probe first, or start if none does. Beginning with start, each server is probed
// once the one before it has failed or has been silent for silenceTimeout.
func (a *API) firstHealthy(ctx context.Context, start int) int {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	const failed = -1
	n := len(a.list.urls)
	results := make(chan int, n)
	for begun, ended := 0, 0; ended < n; {
		if begun < n {
			index := (start + begun) % n
			begun++
			go func() {
				if !a.onlyAt(index).passesProbe(ctx) {
					index = failed
				}
				results <- index
			}()
		}
		select {
		case index := <-results:
			if index != failed {
				return index
			}
			ended++
		case <-time.After(silenceTimeout):
		}
	}
	return start
}

// passesProbe reports whether the server responds without a server error. A refusal of the key shows that it is alive.
func (a *API) passesProbe(ctx context.Context) bool {
	req, err := a.request(ctx, Get(probePath))
	if err != nil {
		return false
	}
	res, err := a.client.Do(req)
	if err != nil {
		return false
	}
	defer res.Body.Close()
	_, err = io.Copy(io.Discard, io.LimitReader(res.Body, MaxResponse)) // so that the connection is kept
	return err == nil && res.StatusCode < http.StatusInternalServerError
}

// unreachable is the error of a request that has no response from Usher: none at all, part of one, or a proxy's 502, 503 or 504.
type unreachable struct{ error }

func (u unreachable) Unwrap() error { return u.error }

// isServersFault reports whether another server may have another result. One that refuses the key may be in another cluster.
func isServersFault(err error) bool {
	if p, ok := errors.AsType[*Problem](err); ok {
		return p.Status == http.StatusServiceUnavailable || p.Status == http.StatusUnauthorized
	}
	return errors.As(err, new(unreachable))
}

// mayHaveApplied reports whether a write that was sent so often may have taken effect despite err. Only Usher can deny that, since a proxy
// may have passed the request on before its own error.
func mayHaveApplied(sent int, err error) bool {
	p, ok := errors.AsType[*Problem](err)
	isDenied := ok && p.Outcome == "not_applied"
	return sent > 1 || sent == 1 && !isDenied
}

// withDoubt marks the error of a write that is in doubt, unless the server has made its rejection final.
func withDoubt(err error, inDoubt bool, key string) error {
	p, ok := errors.AsType[*Problem](err)
	isFinal := ok && p.Remembered
	if err == nil || !inDoubt || isFinal {
		return err
	}
	return doubt{err, key}
}

// doubt is the error of a write that may have been done. That holds after a refusal too, if an earlier attempt has had no response, because
// a node that was paused can still apply that attempt.
type doubt struct {
	error
	key string // the write's idempotency key; may be ""
}

func (d doubt) Unwrap() error { return d.error }

func (d doubt) Error() string {
	text := d.error.Error()
	if p, ok := errors.AsType[*Problem](d.error); ok && p.Outcome == "applied" {
		return text + "; it has been done all the same"
	}
	if !strings.Contains(text, mayBeDone) {
		text += "; " + mayBeDone
	}
	if d.key != "" {
		text += "; its idempotency key is " + d.key
	}
	return text
}
