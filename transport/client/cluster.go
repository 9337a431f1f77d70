package client

import (
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// avoidTime is how long a failed server gets no calls that other servers are merely too busy for.
const avoidTime = 10 * time.Second

// cluster is a client's servers. All calls go to the current one until it fails, so that batches are full and reads see the caller's
// writes.
type cluster struct {
	config  Config
	http    *http.Client
	servers []*server
	current atomic.Pointer[server]

	mu sync.Mutex // for changes of current, and for each server's failedAt
}

// server is one URL of a cluster.
type server struct {
	cluster  *cluster
	url      string
	failedAt time.Time // zero if it has never failed
	queue    queue
	health   health
}

func newCluster(config Config, urls []string) *cluster {
	// Following a redirect would turn a POST into a GET.
	stay := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	c := &cluster{config: config, http: &http.Client{Transport: config.Transport, CheckRedirect: stay}}
	for _, url := range urls {
		s := &server{cluster: c, url: url}
		s.health.checkedAt = time.Now()
		c.servers = append(c.servers, s)
	}
	c.current.Store(c.servers[0])
	return c
}

// after returns the server for the attempt that follows a failure at s.
func (c *cluster) after(s *server, failure *Error) *server {
	switch {
	case failure.blamesServer():
		c.leave(s, nil)
	case failure.Status == http.StatusServiceUnavailable:
		return c.neighbor(s)
	}
	return c.current.Load()
}

// leave records that s has failed. If it is the current server, successor replaces it or, if that is nil, the server whose last failure is
// the oldest.
func (c *cluster) leave(s, successor *server) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s.failedAt = time.Now()
	if successor == nil {
		successor = slices.MinFunc(c.servers, func(a, b *server) int { return a.failedAt.Compare(b.failedAt) })
	}
	c.current.CompareAndSwap(s, successor)
}

// neighbor returns the next server in the list that has not failed lately, or s if there is none.
func (c *cluster) neighbor(s *server) *server {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, other := range c.others(s) {
		if time.Since(other.failedAt) > avoidTime {
			return other
		}
	}
	return s
}

// others returns the servers after s, and then those before it.
func (c *cluster) others(s *server) []*server {
	i := slices.Index(c.servers, s)
	return slices.Concat(c.servers[i+1:], c.servers[:i])
}
