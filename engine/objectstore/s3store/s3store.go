// Package s3store keeps a continuous backup in Amazon S3, or in any service that is compatible with it.
//
// It uses only PutObject, GetObject, ListObjectsV2 and DeleteObject. The engine splits large snapshots, so an outage leaves no
// unfinished multipart uploads.
package s3store

import (
	"bytes"
	"context"
	"crypto/md5"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/url"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/smithy-go"

	"github.com/usherhq/usher/engine/objectstore"
)

const (
	// maxObject bounds what Get reads into memory. No object of a backup is nearly as large.
	maxObject = 256 << 20
	// The first page of a list is short, because most callers need only its first name.
	firstPage, laterPages = 50, 1000
)

// Store is a prefix in a bucket. It is safe for concurrent use.
type Store struct {
	client  *s3.Client
	bucket  string
	prefix  string // empty, or ends with '/'
	timeout time.Duration
}

var _ objectstore.Store = (*Store)(nil)

// Put implements objectstore.Store.
func (s *Store) Put(ctx context.Context, name string, data []byte) error {
	// Every service verifies Content-MD5, and a bucket with object lock requires it.
	sum := md5.Sum(data)
	data = bytes.Clone(data) // after an error, net/http may still be reading the body
	return s.call(ctx, name, func(ctx context.Context, key *string) error {
		_, err := s.client.PutObject(ctx, &s3.PutObjectInput{
			Bucket: &s.bucket, Key: key, Body: bytes.NewReader(data), ContentMD5: aws.String(base64.StdEncoding.EncodeToString(sum[:])),
		})
		return err
	})
}

// Get implements objectstore.Store.
func (s *Store) Get(ctx context.Context, name string) (data []byte, err error) {
	err = s.call(ctx, name, func(ctx context.Context, key *string) error {
		out, err := s.client.GetObject(ctx, &s3.GetObjectInput{Bucket: &s.bucket, Key: key})
		if isMissing(err) {
			return objectstore.ErrNotFound
		} else if err != nil {
			return err
		}
		defer out.Body.Close()
		data, err = io.ReadAll(io.LimitReader(out.Body, maxObject+1))
		if len(data) > maxObject {
			return errors.New("the object is too large to belong to a backup")
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return data, nil
}

// Delete implements objectstore.Store.
func (s *Store) Delete(ctx context.Context, name string) error {
	return s.call(ctx, name, func(ctx context.Context, key *string) error {
		_, err := s.client.DeleteObject(ctx, &s3.DeleteObjectInput{Bucket: &s.bucket, Key: key})
		if isMissing(err) {
			return nil // for a missing object, Amazon reports success, but Google does not
		}
		return err
	})
}

// List implements objectstore.Store. It ignores keys that are no names of objects, such as the markers of directories.
func (s *Store) List(ctx context.Context, dir string) iter.Seq2[string, error] {
	return objectstore.List(ctx, s, dir)
}

// Scan implements objectstore.Scanner.
func (s *Store) Scan(ctx context.Context, dir, after string, visit func(string, time.Time) bool) error {
	in := s3.ListObjectsV2Input{Bucket: &s.bucket, Prefix: aws.String(s.prefix + dir), MaxKeys: aws.Int32(firstPage)}
	if after != "" {
		in.StartAfter = aws.String(s.prefix + after)
	}
	for {
		var page *s3.ListObjectsV2Output
		err := s.call(ctx, strings.TrimSuffix(dir, "/"), func(ctx context.Context, _ *string) (err error) {
			page, err = s.client.ListObjectsV2(ctx, &in)
			if err == nil && aws.ToBool(page.IsTruncated) && aws.ToString(page.NextContinuationToken) == "" {
				return errors.New("the list is truncated and cannot be continued: the service does not support ListObjectsV2")
			}
			return err
		})
		if err != nil {
			return err
		}
		for _, o := range page.Contents {
			name := strings.TrimPrefix(aws.ToString(o.Key), s.prefix)
			if !objectstore.ValidName(name) {
				continue
			}
			if !visit(name, aws.ToTime(o.LastModified)) {
				return nil
			}
		}
		if !aws.ToBool(page.IsTruncated) {
			return nil
		}
		in.ContinuationToken = page.NextContinuationToken
		in.StartAfter = nil
		in.MaxKeys = aws.Int32(laterPages)
	}
}

// call runs one operation within the timeout. Errors name only the location, since the engine adds the object.
func (s *Store) call(ctx context.Context, name string, do func(ctx context.Context, key *string) error) error {
	if !objectstore.ValidName(name) {
		return fmt.Errorf("s3store: %q is not the name of an object", name)
	}
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	if err := do(ctx, aws.String(s.prefix+name)); err != nil {
		return fmt.Errorf("s3://%s/%s: %w", s.bucket, s.prefix, explain(err))
	}
	return nil
}

// isMissing reports whether the bucket lacks an object. Any other 404 means that the bucket or the endpoint is wrong, which must
// not look like an empty store.
func isMissing(err error) bool {
	api, ok := errors.AsType[smithy.APIError](err)
	return ok && api.ErrorCode() == "NoSuchKey"
}

var hints = map[string]string{
	"NoSuchBucket":                 "create the bucket",
	"NotFound":                     "check the endpoint and the bucket",
	"InvalidAccessKeyId":           "check AWS_ACCESS_KEY_ID",
	"SignatureDoesNotMatch":        "either AWS_SECRET_ACCESS_KEY is wrong, or a proxy changes the request's host, path or headers",
	"AccessDenied":                 "check the credentials and their permissions",
	"PermanentRedirect":            "give the bucket's region",
	"AuthorizationHeaderMalformed": "give the bucket's region",
	"RequestTimeTooSkewed":         "check this machine's clock",
}

// explain reduces an error of the SDK, which has several layers of request ids, to its cause.
func explain(err error) error {
	if api, ok := errors.AsType[smithy.APIError](err); ok {
		if hint := hints[api.ErrorCode()]; hint != "" {
			return fmt.Errorf("%w (%s)", api, hint)
		}
		return api
	}
	if send, ok := errors.AsType[*url.Error](err); ok && !strings.Contains(err.Error(), "credentials") {
		return fmt.Errorf("no response: %w", send.Err)
	}
	return err
}
