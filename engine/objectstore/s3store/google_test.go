package s3store_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"

	"github.com/usherhq/usher/engine/objectstore/s3store"
	"github.com/usherhq/usher/engine/objectstore/storetest"
)

// google is a bucket with the known differences of Google Cloud Storage. Its front end changes Accept-Encoding before the signature
// is verified (siderolabs/talos-backup#64), and it does not take the parameter x-id (rclone, backend/s3/provider/GCS.yaml). Like
// bucket, it responds with 404 to deleting a missing object (apache/opendal#2941).
type google struct{ bucket }

func (g *google) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	r.Header.Set("Accept-Encoding", r.Header.Get("Accept-Encoding")+",gzip(gfe)")
	switch {
	case !isSigned(r):
		fail(w, 403, "SignatureDoesNotMatch")
	case r.URL.Query().Has("x-id"):
		fail(w, 400, "InvalidArgument")
	default:
		g.bucket.ServeHTTP(w, r)
	}
}

// isSigned signs a request again, with the headers that it names as they have arrived.
func isSigned(r *http.Request) bool {
	_, names, _ := strings.Cut(r.Header.Get("Authorization"), "SignedHeaders=")
	names, _, _ = strings.Cut(names, ",")
	again := r.Clone(r.Context())
	clear(again.Header)
	for name := range strings.SplitSeq(names, ";") {
		if value := r.Header.Get(name); value != "" {
			again.Header.Set(name, value)
		}
	}
	at, _ := time.Parse("20060102T150405Z", r.Header.Get("X-Amz-Date"))
	key := aws.Credentials{AccessKeyID: storetest.AccessKeyID, SecretAccessKey: storetest.SecretAccessKey}
	err := v4.NewSigner().SignHTTP(r.Context(), key, again, r.Header.Get("X-Amz-Content-Sha256"), "s3", "auto", at)
	return err == nil && again.Header.Get("Authorization") == r.Header.Get("Authorization")
}

func TestGoogleCloudStorage(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	g := new(google)
	s := open(t, g, func(c *s3store.Config) { c.Region = "auto" })
	if err := s.Put(ctx, "log/a", []byte("data")); err != nil {
		t.Fatal(err)
	}
	if data, err := s.Get(ctx, "log/a"); string(data) != "data" || len(storetest.Names(t, s, "log/")) != 1 {
		t.Errorf("got %q, %v", data, err)
	}
	for range 2 {
		if err := s.Delete(ctx, "log/a"); err != nil || len(storetest.Names(t, s, "log/")) != 0 {
			t.Errorf("Delete: %v", err)
		}
	}
	s = open(t, g, func(c *s3store.Config) {
		c.Region = "auto"
		c.SecretAccessKey = "old"
	})
	if err := s.Put(ctx, "a", nil); err == nil || !strings.Contains(err.Error(), "AWS_SECRET_ACCESS_KEY") {
		t.Errorf("with a wrong secret: %v", err)
	}
}
