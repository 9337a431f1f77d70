package proxies

import (
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os/exec"
	"os/user"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/proptest/product/gate"
)

// An iteration of these benchmarks is a pair of runs of wrk, in alternating order: an admitted visitor's requests with the gate, and the
// same requests without it. They report medians. The site is nginx with a file, since a slower site would hide what the gate costs.
//
//	go test ./.ci/proxies -run '^$' -bench . -benchtime 5x

var pageSizes = map[string]int{"2KB": 2 << 10, "100KB": 100 << 10}

// BenchmarkBesideCaddy compares usher protect --site with Caddy's reverse_proxy.
func BenchmarkBesideCaddy(b *testing.B) {
	for _, name := range []string{"2KB", "100KB"} {
		b.Run(name, func(b *testing.B) {
			s := prepareFor(b, startFastSite(b, pageSizes[name]), reverseProxy)
			caddy := s.startCaddy("", "shop.example {\nreverse_proxy SITE {\ntransport http {\nkeepalive_idle_conns_per_host 256\n}\n}\n}")
			comparePairs(b, "http://"+s.gate, caddy, pageSizes[name])
		})
	}
}

// BenchmarkBehindNginx compares the documented blocks with the site's block alone.
func BenchmarkBehindNginx(b *testing.B) {
	for _, name := range []string{"http/2KB", "http/100KB", "https/2KB"} {
		b.Run(name, func(b *testing.B) {
			scheme, size, _ := strings.Cut(name, "/")
			s := prepareFor(b, startFastSite(b, pageSizes[size]), forwardAuth)
			front, listening := s.twoServers()
			alone := process.FreeAddress(b)
			if scheme == "https" {
				front = s.edited(front, s.address, s.address+" ssl")
				listening += "listen " + alone + " ssl;"
			} else {
				front = s.edited(front, "https://", "http://")
				listening = s.edited(listening, " ssl;", ";") + "listen " + alone + ";"
			}
			s.startWorkers(front + fmt.Sprintf(`upstream application { server %s; keepalive 256; }
				server { %s location / { proxy_pass http://application; proxy_http_version 1.1; proxy_set_header Connection ""; } }`, process.HostOf(s.site), listening))
			comparePairs(b, scheme+"://"+s.address, scheme+"://"+alone, pageSizes[size])
		})
	}
}

func startFastSite(b *testing.B, size int) (origin string) {
	s := setup{t: b, dir: b.TempDir(), address: process.FreeAddress(b)}
	s.save("page.html", strings.Repeat("x", size))
	return s.startNginx("server { listen " + s.address + "; root .; sendfile on; keepalive_requests 1000000; }")
}

// startWorkers is like startNginx, with a worker for each core.
func (s setup) startWorkers(http string) {
	config := s.edited(fmt.Sprintf(nginxFrame, http), "master_process off;", "worker_processes auto; user "+currentUser(s.t)+";")
	c := exec.Command("nginx", "-p", s.dir, "-c", s.save("nginx.conf", config), "-e", "stderr")
	c.Dir = s.dir
	killAll := process.Group(c) // the workers would outlive their master
	gate.Start(s.t, s.address, c)
	s.t.Cleanup(killAll)
}

func currentUser(t testing.TB) string {
	me, err := user.Current()
	check(t, err)
	return me.Username
}

func comparePairs(b *testing.B, withGate, without string, size int) {
	cookies := admit(b, withGate, size)
	rates := map[string][]float64{}
	var ratios []float64
	order := []string{withGate, without}
	for b.Loop() {
		for _, origin := range order {
			rates[origin] = append(rates[origin], wrk(b, origin, cookies, size))
		}
		slices.Reverse(order)
		ratios = append(ratios, rates[withGate][len(ratios)]/rates[without][len(ratios)])
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(median(ratios), "ratio")
	b.ReportMetric(median(rates[withGate]), "gate/s")
	b.ReportMetric(median(rates[without]), "without/s")
	b.Logf("ratios from %.2f to %.2f", slices.Min(ratios), slices.Max(ratios))
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

// admit returns the Cookie header of a new visitor who has got a turn.
func admit(b *testing.B, origin string, size int) string {
	jar, err := cookiejar.New(nil)
	check(b, err)
	browser := http.Client{Jar: jar, Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	response, err := browser.Get(origin + "/page.html")
	check(b, err)
	defer response.Body.Close()
	page, err := io.ReadAll(response.Body)
	if err != nil || len(page) != size {
		b.Fatalf("not admitted: %s, %v", response.Status, err)
	}
	return response.Request.Header.Get("Cookie")
}

var wrkReport = regexp.MustCompile(`(?s)(\d+) requests in \S+, ([\d.]+)([KMG])B read\s+Requests/sec: +([\d.]+)`)

// wrk returns the requests a second. The report must have no line about errors, and enough bytes for pages, because wrk counts a
// redirect to the queue as a success.
func wrk(b *testing.B, origin, cookies string, size int) float64 {
	out, err := exec.CommandContext(b.Context(), "wrk", "-t", "1", "-c", "64", "-d", "3s", "-H", "Cookie: "+cookies+"; session=0123456789abcdef",
		"-H", "Accept: text/html", "-H", "User-Agent: Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0", origin+"/page.html?size=9").CombinedOutput()
	found := wrkReport.FindStringSubmatch(string(out))
	if err != nil || found == nil {
		b.Fatalf("wrk: %v\n%s", err, out)
	}
	number := func(text string) float64 {
		value, err := strconv.ParseFloat(text, 64)
		check(b, err)
		return value
	}
	read := number(found[2]) * map[string]float64{"K": 1 << 10, "M": 1 << 20, "G": 1 << 30}[found[3]]
	if read/number(found[1]) < 0.99*float64(size) {
		b.Fatalf("some responses were not the page:\n%s", out)
	}
	return number(found[4])
}
