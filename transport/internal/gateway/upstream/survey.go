package upstream

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/gateway/link"
)

// After a restore, the old cluster may still be running, and a link to it looks healthy. So a gateway regularly asks all its
// upstreams for their lineage, which identifies a cluster and those that it replaces. Upstreams in a replaced cluster are not
// used.

const surveyEvery = 5 * time.Second

var (
	errReplaced     = errors.New("its cluster was replaced by one that was restored from a backup")
	errNoCluster    = errors.New("it is a gateway that has not reached a node yet")
	errCopy         = errors.New("it is in a copy of a cluster: remove it from the upstreams, or list only the copy's nodes")
	errOtherCluster = errors.New("it is not in the cluster that this gateway has served so far, nor in a restore that replaces it: " +
		"remove it from the upstreams. If it is the right one, restart the gateway")
)

// startSurveys returns when each upstream has responded or failed once, or after headStart.
func (u *Upstream) startSurveys() {
	var first sync.WaitGroup
	first.Add(len(u.config.URLs))
	for _, url := range u.config.URLs {
		u.running.Go(func() { u.keepSurveying(strings.TrimRight(url, "/"), sync.OnceFunc(first.Done)) })
	}
	wait, cancel := context.WithTimeout(u.ctx, headStart)
	u.running.Go(func() {
		first.Wait()
		cancel()
	})
	<-wait.Done()
}

// keepSurveying surveys one upstream, even while it is in use, because its URL may lead to other machines by now.
func (u *Upstream) keepSurveying(base string, asked func()) {
	for logged := false; ; {
		if u.survey(base) == errReplaced && !logged {
			u.log.Error("an upstream is not used: remove it from the list", "upstream", base, "error", errReplaced)
			logged = true
		}
		asked()
		select {
		case <-u.ctx.Done():
			return
		case <-time.After(surveyEvery):
		}
	}
}

// survey asks one upstream for its lineage, and tells it of the known restored clusters.
func (u *Upstream) survey(base string) error {
	ctx, cancel := context.WithTimeout(u.ctx, link.Silence)
	defer cancel()
	s, err := u.open(ctx, base, http.Header{link.SurveyHeader: {"1"}})
	if err != nil {
		return err
	}
	defer s.conn.Close()
	p, err := askOn(ctx, s, link.GetPolicy, link.PolicyRequest{Restored: u.restored()})
	if err == nil && !u.accepts(base, &p) {
		return errReplaced
	}
	return err
}

type clusters struct {
	mu       sync.Mutex
	restored []serving.Lineage       // replaced, never changed
	at       map[string]*link.Policy // the last of each URL that has a lineage
	own      *serving.Lineage        // of the cluster that the gateway serves; nil until it has reached one with a name
}

func (u *Upstream) restored() []serving.Lineage {
	u.clusters.mu.Lock()
	defer u.clusters.mu.Unlock()
	return u.clusters.restored
}

func anyReplaces(all []serving.Lineage, l serving.Lineage) bool {
	return slices.ContainsFunc(all, func(other serving.Lineage) bool { return other.Replaces(l) })
}

// accepts records the cluster that an upstream's policy names. It returns false if that cluster is known to have been replaced.
func (u *Upstream) accepts(base string, p *link.Policy) bool {
	c := &u.clusters
	c.mu.Lock()
	defer c.mu.Unlock()
	if p.Lineage == nil { // a gateway that has no link yet, and may come to lead to any cluster
		return true
	}
	lineage := *p.Lineage
	if p.Replaced || anyReplaces(c.restored, lineage) {
		return false
	}
	// lineage.At identifies a restore, and is 0 if the cluster was not restored.
	isKnown := slices.ContainsFunc(c.restored, func(known serving.Lineage) bool { return known.At == lineage.At })
	if lineage.At != 0 && !isKnown {
		all := append(slices.DeleteFunc(slices.Clone(c.restored), lineage.Replaces), lineage)
		c.restored = all[max(0, len(all)-link.MaxRestored):]
		u.log.Info("an upstream is in a restored cluster: the clusters that it replaces are not used any more", "upstream", base)
	}

	if previous := c.at[base]; previous == nil || previous.Lineage.Differs(lineage) {
		u.warnOfCopy(base, lineage)
	}
	c.at[base] = &link.Policy{Lineage: &lineage, Isolated: p.Isolated}
	return true
}

// warnOfCopy requires clusters.mu.
func (u *Upstream) warnOfCopy(base string, lineage serving.Lineage) {
	at := u.clusters.at
	for _, other := range slices.Sorted(maps.Keys(at)) {
		if other == base {
			continue
		}
		if lineage.IsCopyOf(*at[other].Lineage) || at[other].Lineage.IsCopyOf(lineage) {
			u.log.Error("of two upstreams, one is a copy of the other: remove the wrong one", "upstream", base, "other", other)
			return
		}
	}
}

// mayUse returns an error unless an upstream's policy is that of the gateway's cluster, or of its replacement. The first cluster must
// not be a copy of another upstream's, nor an isolated copy, unless all upstreams are in one.
func (u *Upstream) mayUse(p *link.Policy) error {
	c := &u.clusters
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.own != nil {
		return c.checkSame(p.Lineage)
	}
	isOriginal := func(other *link.Policy) bool { return p.Lineage != nil && p.Lineage.IsCopyOf(*other.Lineage) }
	mayBeLive := func(url string) bool {
		other := c.at[strings.TrimRight(url, "/")]
		return other == nil || !other.Isolated
	}
	if slices.ContainsFunc(slices.Collect(maps.Values(c.at)), isOriginal) || p.Isolated && slices.ContainsFunc(u.config.URLs, mayBeLive) {
		return errCopy
	}
	return nil
}

// checkSame requires clusters.mu.
func (c *clusters) checkSame(l *serving.Lineage) error {
	switch {
	case l == nil:
		return errNoCluster
	case len(l.Names) > 0 && !l.Differs(*c.own), l.Replaces(*c.own):
		return nil
	}
	return errOtherCluster
}

// adopt makes p the current policy, and its cluster the gateway's.
func (u *Upstream) adopt(p *link.Policy) {
	c := &u.clusters
	c.mu.Lock()
	defer c.mu.Unlock()
	isNamed := p.Lineage != nil && len(p.Lineage.Names) > 0
	if isNamed && (c.own == nil || p.Lineage.At >= c.own.At) { // a node that has just joined does not know of the restore yet
		c.own = p.Lineage
	}
	u.policy.Store(p)
}
