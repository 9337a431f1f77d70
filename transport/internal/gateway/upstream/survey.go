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

// After a restore from a backup, the old cluster may still be running, and a gateway's link to it looks healthy. So a gateway
// regularly surveys all its upstreams, asking each for its lineage, which identifies its cluster and the clusters that it replaces.
// Upstreams in a replaced cluster are not used.
//
// An upstream reports its lineage in its policy, the response to a gateway's regular poll. A link is a websocket to one upstream.

// surveyEvery is the interval between two surveys of an upstream.
const surveyEvery = 5 * time.Second

var errReplaced = errors.New("its cluster was replaced by one that was restored from a backup")

// startSurveys starts to survey all upstreams in the background. It returns when each has responded or failed once, or after the
// short time headStart.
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

// keepSurveying surveys one upstream until the gateway stops, and calls asked after each survey. The upstream in use is surveyed
// too, because its URL may lead to other machines by now.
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

// survey asks one upstream for its lineage, and tells it of the restored clusters that the gateway knows. It returns errReplaced if
// the upstream's cluster has been replaced.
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

// clusters is what a gateway knows of the clusters behind its upstreams.
type clusters struct {
	mu       sync.Mutex
	restored []serving.Lineage          // the known restored clusters; the slice is replaced, never changed
	at       map[string]serving.Lineage // by URL, from its last policy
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
	// lineage.At is nonzero only for a restored cluster, and identifies the restore. Remember a newly seen restored cluster, and forget
	// the clusters that it replaces.
	isKnown := slices.ContainsFunc(c.restored, func(known serving.Lineage) bool { return known.At == lineage.At })
	if lineage.At != 0 && !isKnown {
		all := append(slices.DeleteFunc(slices.Clone(c.restored), lineage.Replaces), lineage)
		c.restored = all[max(0, len(all)-link.MaxRestored):]
		u.log.Info("an upstream is in a restored cluster: the clusters that it replaces are not used any more", "upstream", base)
	}

	// When an upstream's cluster is new or has changed, warn if it and another upstream's cluster are copies of each other.
	if previous, known := c.at[base]; !known || previous.Differs(lineage) {
		u.warnOfCopy(base, lineage)
	}
	c.at[base] = lineage
	return true
}

// warnOfCopy logs an error if the cluster at base is a copy of another upstream's cluster, or the reverse. The caller holds clusters.mu.
func (u *Upstream) warnOfCopy(base string, lineage serving.Lineage) {
	at := u.clusters.at
	for _, other := range slices.Sorted(maps.Keys(at)) {
		if other == base {
			continue
		}
		if lineage.IsCopyOf(at[other]) || at[other].IsCopyOf(lineage) {
			u.log.Error("of two upstreams, one is a copy of the other: remove the wrong one, or seats can be sold twice", "upstream", base, "other", other)
			return
		}
	}
}

// isOtherCluster reports whether the link s leads to a different cluster than the last link did, and not to a cluster that replaces
// it. For the first link, it reports whether s leads to a copy of another upstream's cluster.
func (u *Upstream) isOtherCluster(s *session) bool {
	previous := u.Policy().Lineage
	lineage := s.firstPolicy.Lineage
	if lineage == nil {
		return false
	}
	if previous != nil {
		return lineage.Differs(*previous) && !lineage.Replaces(*previous)
	}
	u.clusters.mu.Lock()
	defer u.clusters.mu.Unlock()
	return slices.ContainsFunc(slices.Collect(maps.Values(u.clusters.at)), lineage.IsCopyOf)
}
