//go:build slow && !race

package browser

import (
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"

	"github.com/usherhq/usher/engine"
)

// phones are how many times slower than this machine the simulated phones are. Their network is the one that Chromium's
// tools call fast 3G.
var phones = []float64{1, 4}

var fast3G = network.Conditions{Latency: 562.5, DownloadThroughput: 180_000, UploadThroughput: 84_375}

// fetches records what a page fetches over the network, in bytes.
type fetches struct {
	mu    sync.Mutex
	url   map[network.RequestID]string
	bytes map[string][]float64
}

func (f *fetches) record(ev any) {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch ev := ev.(type) {
	case *network.EventRequestWillBeSent:
		f.url[ev.RequestID] = ev.Request.URL
	case *network.EventLoadingFinished:
		if u := f.url[ev.RequestID]; strings.HasPrefix(u, "http") && ev.EncodedDataLength > 0 {
			f.bytes[u] = append(f.bytes[u], ev.EncodedDataLength)
		}
	}
}

// TestBrowserOnAPhone limits what a phone has to fetch until a seat of a stadium can be chosen. The time depends on
// the machine, so it is only logged.
func TestBrowserOnAPhone(t *testing.T) {
	path := findBrowser(t)
	s := openStadium(t, engine.Config{})
	for _, slower := range phones {
		p := newPage(t, path, s)
		f := &fetches{url: map[network.RequestID]string{}, bytes: map[string][]float64{}}
		if err := chromedp.Listen(p.ctx, f.record); err != nil {
			t.Fatal(err)
		}
		p.emulatePhone(slower)
		start := time.Now()
		p.navigate("/")
		p.until(`$('#curtain').hidden`)
		took := time.Since(start)
		f.mu.Lock()
		total := 0.0
		for u, each := range f.bytes {
			if len(each) > 1 {
				t.Errorf("%s was loaded %d times, but once is enough: compare it with First in transport/web", strings.TrimPrefix(u, p.url), len(each))
			}
			for _, n := range each {
				total += n
			}
		}
		t.Logf("fast 3G, CPU slowed down %v times: %d files, %.0f bytes, %v until a seat can be chosen", slower, len(f.bytes), total, took.Round(10*time.Millisecond))
		if len(f.bytes) > 9 || total > 200_000 || total < 50_000 {
			t.Errorf("the page must load at most 9 files of 50,000 to 200,000 bytes together, but loaded %d of %.0f bytes: %v", len(f.bytes), total, f.bytes)
		}
		f.mu.Unlock()
	}
}

func (p *browserPage) emulatePhone(slower float64) {
	p.t.Helper()
	_, err := chromedp.Call(p.ctx, network.Enable, network.EnableParams{})
	if err == nil {
		_, err = chromedp.Call(p.ctx, emulation.SetDeviceMetricsOverride, emulation.SetDeviceMetricsOverrideParams{Width: 390, Height: 844, DeviceScaleFactor: 3, Mobile: true})
	}
	if err == nil {
		_, err = chromedp.Call(p.ctx, emulation.SetCPUThrottlingRate, emulation.SetCPUThrottlingRateParams{Rate: slower})
	}
	if err == nil {
		conditions := fast3G
		_, err = chromedp.Call(p.ctx, network.EmulateNetworkConditionsByRule, network.EmulateNetworkConditionsByRuleParams{MatchedNetworkConditions: []*network.Conditions{&conditions}})
	}
	if err != nil {
		p.t.Fatal(err)
	}
}
