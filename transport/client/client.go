package client

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// Config holds the server's URL and the caller's credentials.
type Config struct {
	Server string // such as https://tickets.example.com
	Key    string // an API key's secret; not needed for a server without keys

	Attempts int           // the maximum number of attempts per call, including the first; 5 if 0
	Timeout  time.Duration // per attempt, in addition to a call's WaitSeconds; 20 s if 0

	Transport http.RoundTripper // http.DefaultTransport if nil
}

// Client calls the API. It is safe for concurrent use.
type Client struct {
	config Config
	http   *http.Client
}

// New returns a client. It does not call the server.
func New(config Config) (*Client, error) {
	config.Server = strings.TrimRight(strings.TrimSpace(config.Server), "/")
	config.Key = strings.TrimSpace(config.Key)
	if !isWebURL(config.Server) {
		return nil, errors.New("usher: Server must be the server's URL, such as https://tickets.example.com")
	}
	if !isPrintable(config.Key) {
		return nil, errors.New("usher: Key must be an API key's secret without spaces, such as usk_…")
	}
	config.Attempts, config.Timeout = cmp.Or(config.Attempts, 5), cmp.Or(config.Timeout, 20*time.Second)
	// Following a redirect would turn a POST into a GET.
	stay := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return &Client{config, &http.Client{Transport: config.Transport, CheckRedirect: stay}}, nil
}

// isWebURL reports whether text is an HTTP or HTTPS URL with a host.
func isWebURL(text string) bool {
	u, err := url.Parse(text)
	if err != nil || u.Host == "" {
		return false
	}
	return u.Scheme == "http" || u.Scheme == "https"
}

// Download requests a response that is not JSON, or whose headers you need. An example target is
// "/v1/bookings?event_id=hall:2030-05-01&format=csv". The timeout applies only until the response begins. The caller
// must close the body.
func (c *Client) Download(ctx context.Context, target string, options ...Option) (*http.Response, error) {
	u, err := url.Parse(target)
	if err != nil || !strings.HasPrefix(target, "/") {
		return nil, fmt.Errorf("usher: %q is not a path such as /v1/bookings", target)
	}
	query, err := url.ParseQuery(u.RawQuery)
	if err != nil {
		return nil, fmt.Errorf("usher: the query of %q: %w", target, err)
	}
	return download(ctx, c, call{method: http.MethodGet, path: u.EscapedPath(), query: query}, options)
}

// download makes a call, and returns its response with the body unread.
func download(ctx context.Context, c *Client, k call, options []Option) (*http.Response, error) {
	k.streamed = true
	return c.send(ctx, &k, options)
}

// noAnswer makes a call whose response has no body. Each generated method of Client calls one of download, noAnswer, answer and
// doneOrPending.
func noAnswer(ctx context.Context, c *Client, k call, options []Option) error {
	_, err := c.send(ctx, &k, options)
	return err
}

// answer makes a call, and decodes its JSON response.
func answer[T any](ctx context.Context, c *Client, k call, options []Option) (*T, error) {
	response, err := c.send(ctx, &k, options)
	if err != nil {
		return nil, err
	}
	return decode[T](&k, response)
}

// doneOrPending makes a call that may respond with 202. Unless it fails, exactly one of done and pending is set.
func doneOrPending[Done, Pending any](ctx context.Context, c *Client, k call, options []Option) (done *Done, pending *Pending, err error) {
	response, err := c.send(ctx, &k, options)
	switch {
	case err != nil:
	case response.StatusCode == http.StatusAccepted:
		pending, err = decode[Pending](&k, response)
	default:
		done, err = decode[Done](&k, response)
	}
	return done, pending, err
}

// decode decodes a successful response. A body that is not the expected JSON cannot be Usher's, so the call's outcome is then
// unknown.
func decode[T any](k *call, response *http.Response) (*T, error) {
	v := new(T)
	if err := json.NewDecoder(response.Body).Decode(v); err != nil {
		problem := Problem{Code: "bad_answer", Status: response.StatusCode, Detail: "the response did not come from Usher", Outcome: ProblemOutcomeUnknown}
		return nil, (&Error{Problem: problem, Err: err}).of(k)
	}
	return v, nil
}

// longestWait is the longest Retry-After that the client waits for. A longer one returns the error to the caller.
const longestWait = 30 * time.Second

// send retries a call until it succeeds, or until another attempt would be unsafe or pointless.
func (c *Client) send(ctx context.Context, k *call, options []Option) (*http.Response, error) {
	request, err := k.request(c.config, options)
	if err != nil {
		return nil, err
	}
	inDoubt := false // an earlier attempt may have been applied
	for tries := 1; ; tries++ {
		response, failure := c.try(ctx, k, request)
		if failure == nil {
			return response, nil
		}

		failure = failure.of(k) // adds the call's idempotency key

		// An attempt that was turned away, by a proxy or before the server checked the idempotency key, says nothing about an earlier
		// attempt. If that one may have been applied, the outcome stays unknown.
		if inDoubt && failure.Outcome == ProblemOutcomeNotApplied && failure.turnedAway() {
			failure.Outcome = ProblemOutcomeUnknown
		}
		inDoubt = failure.Outcome == ProblemOutcomeUnknown

		if !mayRetry(k, failure) || tries >= c.config.Attempts {
			return nil, failure
		}

		// Back off for a random time, so that backends do not all retry at the same moment. Its upper bound doubles with each
		// attempt, from 250 ms to 8 s.
		wait := max(failure.RetryAfter, rand.N(125*time.Millisecond<<min(tries, 6)))
		select {
		case <-time.After(wait):
		case <-ctx.Done():
			failure.Err = ctx.Err()
			return nil, failure
		}
	}
}

// mayRetry reports whether another attempt after this failure is safe, and may have another result.
func mayRetry(k *call, failure *Error) bool {
	safe := k.method == http.MethodGet || k.keyed || failure.Outcome == ProblemOutcomeNotApplied
	switch {
	case !safe: // without an idempotency key, the write could be applied twice
		return false
	case failure.Code == "payment_failed" || failure.Code == "payment_in_progress": // the buyer decides what happens next
		return false
	case failure.RetryAfter > longestWait:
		return false
	case failure.Retryable:
		return true
	}
	// A retry reveals an unknown outcome, unless the server rejects the credentials.
	return failure.Outcome == ProblemOutcomeUnknown && failure.Status != http.StatusUnauthorized
}

// isSuccess reports whether a status means that the call has succeeded. A download may be conditional, so it also succeeds with 304.
func isSuccess(k *call, status int) bool {
	if status == http.StatusNotModified {
		return k.streamed
	}
	return status/100 == 2
}

// try sends the request once. Unless the call is streamed, it reads the whole response, so that a truncated one counts
// as lost.
func (c *Client) try(ctx context.Context, k *call, request *http.Request) (*http.Response, *Error) {
	// The timeout is a timer instead of a deadline, so that it can be stopped while a streamed body is still being read.
	ctx, cancel := context.WithCancelCause(ctx)
	timer := time.AfterFunc(c.config.Timeout+k.wait(), func() { cancel(context.DeadlineExceeded) })
	defer timer.Stop()

	request = request.Clone(ctx)
	request.Body, _ = request.GetBody() // cannot fail: the bytes are in memory
	response, err := c.http.Do(request)
	good := err == nil && isSuccess(k, response.StatusCode)
	if good && k.streamed {
		response.Body = closesContext{response.Body, cancel}
		return response, nil
	}
	defer cancel(nil)
	if err != nil {
		return nil, noAnswerError(ctx, err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	switch {
	case !good:
		return nil, errorOf(response, body, c.config.Server)
	case err != nil:
		return nil, noAnswerError(ctx, err)
	}
	whole := *response
	whole.Body = io.NopCloser(bytes.NewReader(body))
	return &whole, nil
}

// closesContext is a body that ends the context of its request when it is closed.
type closesContext struct {
	io.ReadCloser
	cancel context.CancelCauseFunc
}

func (b closesContext) Close() error {
	defer b.cancel(nil)
	return b.ReadCloser.Close()
}
