package client

import (
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// How long a failed server is used only if all others have failed too. A silent one is avoided for longer, so that the 503s of an election
// do not send calls back to the leader that has died.
const (
	avoidAfterError   = 2 * time.Second
	avoidAfterSilence = 10 * time.Second
)

// cluster is a client's servers. All calls go to the current one until it fails, so that batches are full and reads see the caller's
// writes.
type cluster struct {
	config  Config
	http    *http.Client
	servers []*server
	current atomic.Pointer[server]

	wanted  atomic.Pointer[string] // the value of clusterHeader in requests
	greeted atomic.Bool

	mu       sync.Mutex // for changes of current, for greeting, and for each server's avoidUntil and isolated
	greeting *greeting  // nil unless one is in flight
}

type server struct {
	cluster    *cluster
	url        string
	avoidUntil time.Time // zero if it has never failed
	isolated   bool      // it has refused liveCluster
	queue      queue
	health     health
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
	c.wanted.Store(new(liveCluster))
	if len(urls) == 1 { // whoever names only a copy means it
		c.wanted.Store(new(anyCluster))
		c.greeted.Store(true)
	}
	return c
}

// after returns the server for the attempt that follows a failure at s.
func (c *cluster) after(s *server, k *call, failure *Error) *server {
	switch {
	case failure.Code == "wrong_cluster":
		c.noteRefusal(s)
		c.leave(s, avoidAfterSilence, nil)
	case failure.refusesClientsKey(k):
		c.leave(s, avoidAfterSilence, nil)
	case failure.blamesServer() && (failure.Status == 0 || failure.fromProxy()):
		c.leave(s, avoidAfterSilence, nil)
	case failure.blamesServer():
		c.leave(s, avoidAfterError, nil)
	case failure.Status == http.StatusServiceUnavailable:
		return c.neighbor(s)
	}
	return c.current.Load()
}

// leave records that s has failed, and replaces it if it is current. A nil successor means the server that is avoided for the
// shortest time, which can be s.
func (c *cluster) leave(s *server, avoid time.Duration, successor *server) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s.avoidUntil = time.Now().Add(avoid)
	if successor == nil {
		successor = slices.MinFunc(c.servers, func(a, b *server) int { return a.avoidUntil.Compare(b.avoidUntil) })
	}
	c.current.CompareAndSwap(s, successor)
}

func (c *cluster) neighbor(s *server) *server {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, other := range c.others(s) {
		if time.Now().After(other.avoidUntil) {
			return other
		}
	}
	return s
}

func (c *cluster) others(s *server) []*server {
	i := slices.Index(c.servers, s)
	return slices.Concat(c.servers[i+1:], c.servers[:i])
}
