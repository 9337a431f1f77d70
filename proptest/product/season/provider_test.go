//go:build slow

package season

import (
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/usherhq/usher/internal/fakestripe"
)

// The cards that buyers pay with.
var (
	goodCard     = object{"method": "stripe", "payment_method": "pm_card_visa"}
	declinedCard = object{"method": "stripe", "payment_method": "pm_card_chargeDeclined"}
)

// provider is the payment provider. It keeps books of its own.
type provider struct {
	*fakestripe.Server
	flags []string // of a node that uses it
	stall atomic.Pointer[stall]
}

func newProvider(t *testing.T) *provider {
	p := &provider{}
	p.Server = fakestripe.New(fakestripe.Config{
		Before: func(c fakestripe.Call) fakestripe.Fault { return p.stall.Load().before(c) },
		After:  func(c fakestripe.Call) fakestripe.Fault { return p.stall.Load().after(c) },
	})
	server := httptest.NewServer(p)
	t.Cleanup(func() {
		p.resume()
		p.Close()
		server.Close()
	})
	key := filepath.Join(t.TempDir(), "key")
	if err := os.WriteFile(key, []byte("sk_test_of_the_season\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	p.flags = []string{"--payments", "stripe", "--stripe-rate", "10000", "--stripe-key-file", key, "--stripe-url", server.URL, "--log-level", "warn"}
	return p
}

// stall stops refunds halfway, so that a leader dies among them on a machine of any speed. The first refunds are answered. A few
// more are made but not answered: a new leader could make those twice. All others wait without effect.
type stall struct {
	answered    int64
	begun, made atomic.Int64
	over        chan struct{}
}

// unanswered is how many refunds a stall makes at most without answering.
const unanswered = 5

// stallAfter stops refunds after n more of them, until resume is called.
func (p *provider) stallAfter(n int) *stall {
	s := &stall{answered: int64(n), over: make(chan struct{})}
	p.stall.Store(s)
	return s
}

// resume ends a stall. The calls that wait in it never get a response.
func (p *provider) resume() {
	if s := p.stall.Swap(nil); s != nil {
		close(s.over)
	}
}

func (s *stall) before(c fakestripe.Call) fakestripe.Fault {
	return s.dropIf(s != nil && c.Op == fakestripe.Refund && s.begun.Add(1) > s.answered+unanswered)
}

func (s *stall) after(c fakestripe.Call) fakestripe.Fault {
	return s.dropIf(s != nil && c.Op == fakestripe.Refund && s.made.Add(1) > s.answered)
}

func (s *stall) dropIf(stalled bool) fakestripe.Fault {
	if !stalled {
		return fakestripe.Fault{}
	}
	<-s.over
	return fakestripe.Fault{Kind: fakestripe.Drop}
}
