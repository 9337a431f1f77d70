package s3store_test

import (
	"crypto/md5"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/objectstore"
	"github.com/usherhq/usher/engine/objectstore/s3store"
	"github.com/usherhq/usher/engine/objectstore/storetest"
)

func TestMain(m *testing.M) {
	if err := storetest.IsolateAWS(); err != nil {
		panic(err)
	}
	os.Exit(m.Run())
}

// bucket imitates a strict service with the one bucket "backups". proptest/cluster/disaster tests a real one.
type bucket struct{ storetest.Memory }

func fail(w http.ResponseWriter, status int, code string) {
	w.WriteHeader(status)
	fmt.Fprintf(w, "<Error><Code>%s</Code><Message>no</Message></Error>", code)
}

func (b *bucket) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	name, key, _ := strings.Cut(r.URL.Path[1:], "/")
	body, _ := io.ReadAll(r.Body)
	sum := md5.Sum(body)
	stored, missing := b.Get(r.Context(), key)
	switch {
	case !strings.Contains(r.Header.Get("Authorization"), "Credential=key/"):
		fail(w, 403, "InvalidAccessKeyId")
	case strings.Contains(strings.ToLower(fmt.Sprint(r.Header)), "checksum"), r.Header.Get("Expect") != "":
		fail(w, 501, "NotImplemented")
	case name != "backups":
		fail(w, 404, "NoSuchBucket")
	case key == "":
		b.list(w, r)
	case r.Method == http.MethodPut && r.Header.Get("Content-Md5") != base64.StdEncoding.EncodeToString(sum[:]):
		fail(w, 400, "BadDigest")
	case r.Method == http.MethodPut:
		_ = b.Put(r.Context(), key, body)
	case missing != nil:
		fail(w, 404, "NoSuchKey")
	case r.Method == http.MethodDelete:
		_ = b.Delete(r.Context(), key)
	default:
		_, _ = w.Write(stored)
	}
}

func (b *bucket) list(w http.ResponseWriter, r *http.Request) {
	most, _ := strconv.Atoi(r.FormValue("max-keys"))
	keys := slices.DeleteFunc(b.Names(r.FormValue("prefix")), func(key string) bool {
		return key <= max(r.FormValue("continuation-token"), r.FormValue("start-after"))
	})
	fmt.Fprint(w, "<ListBucketResult>")
	if len(keys) > most {
		keys = keys[:most]
		fmt.Fprintf(w, "<IsTruncated>true</IsTruncated><NextContinuationToken>%s</NextContinuationToken>", keys[most-1])
	}
	for _, key := range keys {
		fmt.Fprintf(w, "<Contents><Key>%s</Key><LastModified>2030-05-01T18:30:00.000Z</LastModified></Contents>", key)
	}
	fmt.Fprint(w, "</ListBucketResult>")
}

func open(t *testing.T, h http.Handler, change func(*s3store.Config)) *s3store.Store {
	t.Helper()
	server := httptest.NewServer(h)
	t.Cleanup(server.Close)
	c := s3store.Config{Bucket: "backups", Prefix: "/usher/1/", Endpoint: server.URL, AccessKeyID: "key", SecretAccessKey: "secret"}
	if change != nil {
		change(&c)
	}
	s, err := s3store.New(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestConformance(t *testing.T) {
	t.Parallel()
	storetest.Run(t, func(t *testing.T) objectstore.Store {
		b := new(bucket)
		for _, key := range []string{"usher/1/log/", "usher/10/log/a"} { // a directory's marker, and a neighbor
			_ = b.Put(t.Context(), key, nil)
		}
		return open(t, b, nil)
	})
}

func TestWrongPlaceIsNotEmpty(t *testing.T) {
	t.Parallel()
	for want, s := range map[string]*s3store.Store{
		"create the bucket":  open(t, new(bucket), func(c *s3store.Config) { c.Bucket = "typo" }),
		"AWS_ACCESS_KEY_ID":  open(t, new(bucket), func(c *s3store.Config) { c.AccessKeyID = "old" }),
		"check the endpoint": open(t, http.NotFoundHandler(), nil),
	} {
		if _, err := s.Get(t.Context(), "a"); err == nil || errors.Is(err, objectstore.ErrNotFound) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

func TestFaults(t *testing.T) {
	t.Parallel()
	var requests atomic.Int32
	b := new(bucket)
	flaky := open(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch requests.Add(1) {
		case 1:
			fail(w, 503, "SlowDown")
		case 2:
			panic(http.ErrAbortHandler)
		default:
			b.ServeHTTP(w, r)
		}
	}), nil)
	if err := flaky.Put(t.Context(), "a", []byte("data")); err != nil || len(b.Names("usher/1/a")) != 1 {
		t.Errorf("a Put that succeeds at the third attempt: %v", err)
	}

	half := func(w http.ResponseWriter) {
		w.Header().Set("Content-Length", "8")
		fmt.Fprint(w, "half")
		w.(http.Flusher).Flush()
	}
	for what, h := range map[string]http.HandlerFunc{
		"no response":       func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() },
		"a body that stops": func(w http.ResponseWriter, r *http.Request) { half(w); <-r.Context().Done() },
		"a truncated body":  func(w http.ResponseWriter, _ *http.Request) { half(w) },
	} {
		s := open(t, h, func(c *s3store.Config) { c.Timeout = 200 * time.Millisecond })
		if data, err := s.Get(t.Context(), "a"); data != nil || err == nil || errors.Is(err, objectstore.ErrNotFound) {
			t.Errorf("%s: got %q, %v", what, data, err)
		}
	}
}

func TestInvalidConfig(t *testing.T) {
	t.Parallel()
	for want, change := range map[string]func(*s3store.Config){
		"name of a bucket": func(c *s3store.Config) { c.Bucket = "" },
		"directory bucket": func(c *s3store.Config) { c.Bucket = "b--use1-az4--x-s3" },
		"prefix":           func(c *s3store.Config) { c.Prefix = "a/../b" },
		"endpoint":         func(c *s3store.Config) { c.Endpoint = "127.0.0.1:1" },
		"both":             func(c *s3store.Config) { c.SecretAccessKey = "" },
	} {
		c := s3store.Config{Bucket: "b", Endpoint: "http://127.0.0.1:1", AccessKeyID: "key", SecretAccessKey: "secret"}
		change(&c)
		if _, err := s3store.New(t.Context(), c); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}
