package client

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"time"
)

type reply struct {
	status                int
	body                  string
	requestID, retryAfter string         // headers; may be left out after a success
	cluster               string         // the value of clusterHeader
	stream                *http.Response // in place of body, for a streamed call that has succeeded
}

// sendAlone makes one attempt outside a batch. It reads the whole response unless the call is streamed, so that a truncated one
// counts as lost.
func (s *server) sendAlone(ctx context.Context, k *call) (reply, *Error) {
	x := s.begin(ctx, s.cluster.config.Timeout+k.wait(), k.repeatable())
	defer x.stopTimers()
	response, err := s.cluster.http.Do(k.request(x.ctx, s))
	if x.connections.Load() > 1 && k.keyed { // net/http itself repeats a request that has a key, if its connection breaks
		k.inDoubt = true
	}
	good := err == nil && isSuccess(k, response.StatusCode)
	if good && k.streamed {
		response.Body = closesContext{response.Body, x.cancel}
		return reply{stream: response}, nil
	}
	defer x.cancel(nil)
	if err != nil {
		return reply{}, x.failure(err)
	}
	defer response.Body.Close()
	r, err := readReply(response)
	switch {
	case !good:
		return reply{}, errorOf(r, s.url)
	case err != nil:
		return reply{}, x.failure(err)
	case k.method != http.MethodGet && !r.isUshersSuccess():
		return reply{}, badAnswerError(r.status, nil)
	}
	return r, nil
}

// isSuccess accepts 304 for a download, which may be conditional.
func isSuccess(k *call, status int) bool {
	if status == http.StatusNotModified {
		return k.streamed
	}
	return status/100 == 2
}

// readReply returns what has arrived, even after an error.
func readReply(response *http.Response) (reply, error) {
	body := responseBuffers.Get().(*bytes.Buffer)
	defer recycle(body)
	_, err := body.ReadFrom(response.Body)
	h := response.Header
	return reply{
		status: response.StatusCode, body: body.String(),
		requestID: h.Get("X-Request-Id"), retryAfter: h.Get("Retry-After"), cluster: h.Get(clusterHeader),
	}, err
}

// newRequest returns a request with the client's credentials, for its cluster. target must be escaped.
func (s *server) newRequest(ctx context.Context, method, target string, body []byte) *http.Request {
	request, _ := http.NewRequestWithContext(ctx, method, s.url+target, bytes.NewReader(body)) // cannot fail: New has checked the URL
	request.Header.Set(clusterHeader, *s.cluster.wanted.Load())
	if key := s.cluster.config.Key; key != "" {
		request.Header.Set("Authorization", "Bearer "+key)
	}
	return request
}

// exchange supervises one HTTP request. Its owner calls both cancel and stopTimers.
type exchange struct {
	ctx    context.Context
	cancel context.CancelCauseFunc
	// The timeout is a timer instead of a deadline, so that it can be stopped while a streamed body is still being read.
	timeout      *time.Timer
	stopWatching func()

	connecting  atomic.Bool  // net/http has asked for a connection; another transport may never say so
	connections atomic.Int32 // how many it has got
}

// begin returns an exchange whose context ends after the timeout. It ends sooner if s turns out to be unresponsive and the request can go
// to another server, because it is repeatable or has not been sent.
func (s *server) begin(ctx context.Context, timeout time.Duration, repeatable bool) *exchange {
	x := &exchange{}
	x.ctx, x.cancel = context.WithCancelCause(httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GetConn: func(string) { x.connecting.Store(true) },
		GotConn: func(httptrace.GotConnInfo) { x.connections.Add(1) },
	}))
	giveUp := func() { x.cancel(context.DeadlineExceeded) }
	x.timeout = time.AfterFunc(timeout, giveUp)
	x.stopWatching = s.watch(x.ctx, func() {
		if repeatable || x.unsent() {
			giveUp()
		}
	})
	return x
}

func (x *exchange) stopTimers() {
	x.timeout.Stop()
	x.stopWatching()
}

func (x *exchange) unsent() bool { return x.connecting.Load() && x.connections.Load() == 0 }

func (x *exchange) failure(err error) *Error {
	if x.unsent() {
		return noAnswerError(x.ctx, err, ProblemOutcomeNotApplied)
	}
	return noAnswerError(x.ctx, err, ProblemOutcomeUnknown)
}

type closesContext struct {
	io.ReadCloser
	cancel context.CancelCauseFunc
}

func (b closesContext) Close() error {
	defer b.cancel(nil)
	return b.ReadCloser.Close()
}
