package claims

import (
	"context"
	"sync"

	"github.com/usherhq/usher/internal/timing"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard/apikey"
)

type largeClaims struct {
	claims   []Claim
	requests []*propose.Request
}

// proposeLarge takes the large claims out of b.sent and b.requests, and proposes them. Each caller's results are delivered by a
// goroutine of their own: a gateway's batch has the claims of many callers, who must not wait for one another's backlog.
func (b *Batch) proposeLarge(ctx context.Context) {
	var byKey map[apikey.ID]int
	var callers []largeClaims
	kept := 0
	for i, r := range b.requests {
		if !propose.IsLarge(&r.Envelope) {
			b.sent[kept] = b.sent[i]
			b.requests[kept] = r
			kept++
			continue
		}
		if byKey == nil {
			byKey = map[apikey.ID]int{}
		}
		at, known := byKey[r.APIKey]
		if !known {
			at = len(callers)
			byKey[r.APIKey] = at
			callers = append(callers, largeClaims{})
		}
		callers[at].claims = append(callers[at].claims, b.sent[i])
		callers[at].requests = append(callers[at].requests, r)
	}
	b.sent = b.sent[:kept]
	b.requests = b.requests[:kept]

	for _, large := range callers {
		if b.large == nil {
			b.large = new(sync.WaitGroup)
		}
		wait := timing.Begin(ctx, timing.Log)
		many := b.set.ProposeWithKeys(ctx, b.group, large.requests)
		b.large.Go(func() {
			many.Wait(ctx, hasKey)
			wait.End()
			deliverEach(many, large.claims, large.requests)
		})
	}
}
