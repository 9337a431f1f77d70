// Package storeurl opens the store that a URL names, as usher serve --backup-to and usher restore --from do:
//
//	file:///mnt/backups/usher
//	file:///D:/backups/usher (on Windows)
//	s3://bucket/prefix?region=eu-central-1
//	s3://bucket/prefix?endpoint=https://s3.example.com&path-style=false
package storeurl

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine/objectstore"
	"github.com/usherhq/usher/engine/objectstore/filestore"
	"github.com/usherhq/usher/engine/objectstore/s3store"
)

// Location is a parsed URL. Exactly one field is set.
type Location struct {
	Dir string          // the absolute path of a file URL
	S3  *s3store.Config // without credentials, which Open takes from the environment
}

func (l Location) Open(ctx context.Context) (objectstore.Store, error) {
	if l.S3 == nil {
		return filestore.New(l.Dir), nil
	}
	s, err := s3store.New(ctx, *l.S3)
	if err != nil {
		return nil, err
	}
	return s, nil
}

var errCredentials = errors.New("the URL must not contain credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")

// Parse reads a URL, or the absolute path of a directory. Errors do not quote it, since it may contain a secret by mistake.
func Parse(rawURL string) (Location, error) {
	rawURL = strings.TrimSpace(rawURL)
	if filepath.IsAbs(rawURL) {
		return Location{Dir: filepath.Clean(rawURL)}, nil
	}
	u, err := url.Parse(rawURL)
	switch {
	case err != nil && strings.Contains(rawURL, "@"): // the special characters of a secret may be what makes the URL malformed
		return Location{}, errCredentials
	case err != nil:
		return Location{}, errors.New("the URL is malformed: want file:///DIR or s3://BUCKET/PREFIX, with %25 for a percent sign")
	case u.User != nil:
		return Location{}, errCredentials
	case u.Fragment != "":
		return Location{}, errors.New("the URL has a #: write it as %23")
	case u.Scheme == "file":
		return parseFile(u)
	case u.Scheme == "s3":
		return parseS3(u)
	case u.Scheme == "gs", u.Scheme == "gcs":
		return Location{}, errors.New("for Google Cloud Storage, write s3://BUCKET/PREFIX?endpoint=https://storage.googleapis.com&region=auto, and use an HMAC key")
	case u.Scheme == "http", u.Scheme == "https":
		return Location{}, errors.New("for an S3-compatible service, write s3://BUCKET/PREFIX?endpoint=" + u.Scheme + "://HOST")
	}
	return Location{}, errors.New("want file:///DIR or s3://BUCKET/PREFIX")
}

func parseFile(u *url.URL) (Location, error) {
	dir := u.Path
	example := "file:///mnt/backups/usher"
	if runtime.GOOS == "windows" {
		dir = strings.TrimPrefix(dir, "/") // the drive follows the third slash (RFC 8089, E.2)
		example = "file:///D:/backups/usher"
	}
	isLocal := u.Host == "" || strings.EqualFold(u.Host, "localhost")
	switch {
	case !isLocal || !filepath.IsAbs(dir):
		return Location{}, errors.New("a file URL needs three slashes and an absolute path, such as " + example)
	case u.RawQuery != "":
		return Location{}, errors.New("a file URL has no parameters: write a ? in the path as %3F")
	}
	return Location{Dir: filepath.Clean(dir)}, nil
}

func parseS3(u *url.URL) (Location, error) {
	switch {
	case u.Host == "":
		return Location{}, errors.New("the URL has no bucket: want s3://BUCKET/PREFIX")
	case u.Port() != "":
		return Location{}, errors.New("the host of an S3 URL is the bucket: write s3://BUCKET/PREFIX?endpoint=https://HOST:PORT")
	}
	query, err := url.ParseQuery(u.RawQuery)
	if err != nil {
		return Location{}, errors.New("the URL's parameters are malformed: separate them with &")
	}
	c := &s3store.Config{Bucket: u.Host, Prefix: strings.Trim(u.Path, "/")}
	for _, name := range slices.Sorted(maps.Keys(query)) {
		if len(query[name]) > 1 {
			return Location{}, fmt.Errorf("the parameter %s is given twice", name)
		}
		// Other tools spell these names in several ways.
		plainName := strings.NewReplacer("-", "", "_", "").Replace(strings.ToLower(name))
		value := query.Get(name)
		switch plainName {
		case "endpoint":
			c.Endpoint = value
		case "region":
			c.Region = strings.ToLower(value)
		case "pathstyle", "forcepathstyle", "usepathstyle":
			on, err := strconv.ParseBool(value)
			if err != nil {
				return Location{}, fmt.Errorf("%s must be true or false", name)
			}
			c.PathStyle = &on
		default:
			return Location{}, fmt.Errorf("unknown parameter %q: want endpoint, region or path-style", name)
		}
	}
	return Location{S3: c}, nil
}
