//go:build slow && !race

package disaster

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/netip"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/s3"

	"github.com/usherhq/usher/engine/objectstore"
	"github.com/usherhq/usher/engine/objectstore/storetest"
	"github.com/usherhq/usher/internal/storeurl"
	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/raftfsm/testkit"
)

func TestMain(m *testing.M) {
	if err := storetest.IsolateAWS(); err != nil {
		panic(err)
	}
	os.Exit(process.Main(m))
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// seaweed is a SeaweedFS server, with a proxy in front of it that has faults on request.
type seaweed struct {
	URL     string // of the proxy
	fault   atomic.Pointer[fault]
	faulted atomic.Int64 // requests that met a fault
}

// fault handles a request in place of the server, which is next.
type fault func(w http.ResponseWriter, r *http.Request, next http.Handler)

// down closes every connection.
func down(http.ResponseWriter, *http.Request, http.Handler) { panic(http.ErrAbortHandler) }

// overloaded refuses every request, as S3 does above its rate limit.
func overloaded(w http.ResponseWriter, _ *http.Request, _ http.Handler) {
	w.WriteHeader(http.StatusServiceUnavailable)
	fmt.Fprint(w, "<Error><Code>SlowDown</Code></Error>")
}

// mute executes every request, and loses the response.
func mute(_ http.ResponseWriter, r *http.Request, next http.Handler) {
	next.ServeHTTP(httptest.NewRecorder(), r)
	panic(http.ErrAbortHandler)
}

func slow(by time.Duration) fault {
	return func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		time.Sleep(by)
		next.ServeHTTP(w, r)
	}
}

// set replaces the fault; nil removes it.
func (s *seaweed) set(f fault) { s.fault.Store(&f) }

func startSeaweed(t *testing.T, buckets ...string) *seaweed {
	t.Helper()
	dir := t.TempDir()
	identities := fmt.Sprintf(`{"identities":[{"name":"usher","credentials":[{"accessKey":%q,"secretKey":%q}],"actions":["Admin"]}]}`,
		storetest.AccessKeyID, storetest.SecretAccessKey)
	check(t, os.WriteFile(filepath.Join(dir, "s3.json"), []byte(identities), 0o600))
	args := []string{
		"server", "-dir=" + dir, "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false", "-master.peers=none",
		"-master.volumeSizeLimitMB=256", "-volume.max=64", "-volume.preStopSeconds=0", "-filer.localSocket=filer.sock",
		"-s3", "-s3.config=s3.json", "-s3.port.iceberg=0", "-s3.localSocket=s3.sock",
	}
	ports := reservePorts(t, 8)
	for i, server := range []string{"s3", "master", "volume", "filer"} {
		args = append(args, fmt.Sprintf("-%s.port=%d", server, ports[2*i]), fmt.Sprintf("-%s.port.grpc=%d", server, ports[2*i+1]))
		// No flag moves these sockets.
		t.Cleanup(func() { _ = os.Remove(fmt.Sprintf("/tmp/seaweedfs-%s-grpc-%d.sock", server, ports[2*i])) })
	}
	weed := exec.Command("weed", args...)
	weed.Dir = dir
	weed.Env = []string{"HOME=" + dir, "TMPDIR=" + dir}
	background(t, weed)

	direct := must(url.Parse(fmt.Sprint("http://127.0.0.1:", ports[0])))
	server := &httputil.ReverseProxy{ErrorLog: log.New(io.Discard, "", 0), Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(direct)
		r.Out.Host = r.In.Host // it is signed
	}}
	s := new(seaweed)
	s.set(nil)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if f := *s.fault.Load(); f != nil {
			s.faulted.Add(1)
			f(w, r, server)
			return
		}
		server.ServeHTTP(w, r)
	}))
	t.Cleanup(proxy.Close)
	s.URL = proxy.URL
	for _, bucket := range buckets {
		s.createBucket(t, bucket)
	}
	return s
}

// createBucket returns once the bucket takes objects, which needs a volume server.
func (s *seaweed) createBucket(t *testing.T, bucket string) {
	client := s3.New(s3.Options{
		BaseEndpoint: &s.URL, UsePathStyle: true, Region: "us-east-1", RetryMaxAttempts: 1,
		Credentials: credentials.NewStaticCredentialsProvider(storetest.AccessKeyID, storetest.SecretAccessKey, ""),
	})
	process.Eventually(t, func() error {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		_, created := client.CreateBucket(ctx, &s3.CreateBucketInput{Bucket: &bucket})
		if err := s.open(t, bucket+"/probe").Put(ctx, "object", []byte("data")); err != nil {
			return fmt.Errorf("%w, after creating the bucket: %v", err, created)
		}
		return nil
	})
}

// location returns the URL of BUCKET/PREFIX.
func (s *seaweed) location(path string) string { return "s3://" + path + "?endpoint=" + s.URL }

func (s *seaweed) open(t *testing.T, path string) objectstore.Store {
	return must(must(storeurl.Parse(s.location(path))).Open(t.Context()))
}

// reservePorts returns n ports of 127.0.0.1 that no other program is given until the test ends.
func reservePorts(t *testing.T, n int) (ports []uint16) {
	for range n {
		address := netip.MustParseAddrPort(testkit.ReservePort(t))
		ports = append(ports, address.Port())
	}
	return ports
}

// background runs a server until the test ends or kill is called.
func background(t *testing.T, c *exec.Cmd) (kill func()) {
	t.Helper()
	out := new(testkit.Text)
	c.Stdout = out
	c.Stderr = out
	process.Tie(c)
	check(t, c.Start())
	kill = sync.OnceFunc(func() {
		_ = c.Process.Kill() // it may have ended
		_ = c.Wait()
	})
	t.Cleanup(func() {
		kill()
		if text := out.String(); t.Failed() {
			t.Logf("the end of what %s logged:\n%s", filepath.Base(c.Path), text[max(0, len(text)-2000):])
		}
	})
	return kill
}

func TestSeaweedConformance(t *testing.T) {
	t.Parallel() // it mostly waits for SeaweedFS to start
	s := startSeaweed(t, "backups")
	storetest.Run(t, func(t *testing.T) objectstore.Store {
		return s.open(t, "backups/"+strings.ReplaceAll(t.Name(), "/", "-"))
	})
}
