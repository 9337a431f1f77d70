package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"
)

// Config holds the servers' URLs and the caller's credentials.
type Config struct {
	// Server is a URL such as https://tickets.example.com, or the URLs of a cluster's nodes, separated by commas. The client uses the
	// first until it fails. It keeps to the first cluster that accepts it, or to one that replaces that.
	Server string
	Key    string // an API key's secret; not needed for a server without keys

	Attempts int           // the maximum number of attempts per call, including the first; if 0, 5 and one for each further server
	Timeout  time.Duration // per attempt, in addition to a call's WaitSeconds; 20 s if 0

	Transport http.RoundTripper // if nil, a copy of http.DefaultTransport that keeps more connections, and that all clients share
	Combine   Combining
}

// Combining says whether a client sends concurrent calls together, in one batch.
type Combining int

const (
	// CombineIfSafe combines calls if the transport is an [*http.Transport]. Any other may add credentials or trace headers from each
	// call's context, which a batch does not have.
	CombineIfSafe Combining = iota
	// CombineAlways combines calls with any transport.
	CombineAlways
	// CombineNever sends each call as a request of its own.
	CombineNever
)

// Client calls the API. It is safe for concurrent use, and only a shared client can combine calls and remember failed servers. It has no
// goroutines while it is idle, and needs no closing.
type Client struct{ cluster *cluster }

// New returns a client. It does not call the server.
func New(config Config) (*Client, error) {
	var urls []string
	for text := range strings.SplitSeq(config.Server, ",") {
		text = strings.TrimRight(strings.TrimSpace(text), "/")
		if !isWebURL(text) {
			return nil, errors.New("usher: Server must be the server's URL, such as https://tickets.example.com, or several with commas between them")
		}
		urls = append(urls, text)
	}
	config.Key = strings.TrimSpace(config.Key)
	if !isPrintable(config.Key) {
		return nil, errors.New("usher: Key must be an API key's secret without spaces, such as usk_…")
	}
	config.Attempts = cmp.Or(config.Attempts, 4+len(urls))
	config.Timeout = cmp.Or(config.Timeout, 20*time.Second)
	if config.Transport == nil {
		config.Transport = defaultTransport()
	}
	if _, isPlain := config.Transport.(*http.Transport); !isPlain && config.Combine == CombineIfSafe {
		config.Combine = CombineNever
	}
	return &Client{newCluster(config, urls)}, nil
}

func isWebURL(text string) bool {
	u, err := url.Parse(text)
	if err != nil || u.Host == "" || strings.ContainsAny(text, "?#") {
		return false
	}
	return u.Scheme == "http" || u.Scheme == "https"
}

// defaultTransport respects an application's replacement of http.DefaultTransport.
func defaultTransport() http.RoundTripper {
	if current, ok := http.DefaultTransport.(*http.Transport); !ok || current != standardTransport {
		return http.DefaultTransport
	}
	return sharedTransport()
}

var standardTransport, _ = http.DefaultTransport.(*http.Transport)

// sharedTransport is shared so that an application that makes a client for each buyer leaves no connections behind.
var sharedTransport = sync.OnceValue(func() *http.Transport {
	t := standardTransport.Clone()
	t.MaxIdleConns = 0 // no limit for all hosts together
	t.MaxIdleConnsPerHost = 1024
	t.HTTP2 = &http.HTTP2Config{SendPingTimeout: 15 * time.Second} // or all requests would stay on a dead connection
	return t
})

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

func download(ctx context.Context, c *Client, k call, options []Option) (*http.Response, error) {
	k.streamed = true
	r, err := c.cluster.send(ctx, &k, options)
	return r.stream, err
}

func noAnswer(ctx context.Context, c *Client, k call, options []Option) error {
	_, err := c.cluster.send(ctx, &k, options)
	return err
}

func answer[T any](ctx context.Context, c *Client, k call, options []Option) (*T, error) {
	r, err := c.cluster.send(ctx, &k, options)
	if err != nil {
		return nil, err
	}
	return decode[T](&k, r)
}

// doneOrPending makes a call that may respond with 202. Unless it fails, exactly one of done and pending is set.
func doneOrPending[Done, Pending any](ctx context.Context, c *Client, k call, options []Option) (done *Done, pending *Pending, err error) {
	r, err := c.cluster.send(ctx, &k, options)
	switch {
	case err != nil:
	case r.status == http.StatusAccepted:
		pending, err = decode[Pending](&k, r)
	default:
		done, err = decode[Done](&k, r)
	}
	return done, pending, err
}

func decode[T any](k *call, r reply) (*T, error) {
	v, err := unmarshal[T](r.body)
	if err != nil {
		return nil, badAnswerError(r.status, err).of(k)
	}
	return v, nil
}
