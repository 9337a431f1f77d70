package storeurl_test

import (
	"path/filepath"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/objectstore/s3store"
	"github.com/usherhq/usher/internal/storeurl"
)

func TestParse(t *testing.T) {
	url := "/mnt"
	dir := "/mnt"
	if runtime.GOOS == "windows" {
		url = "/D:/mnt"
		dir = `D:\mnt`
	}
	for text, want := range map[string]storeurl.Location{
		"file://" + url + "/a%20b/":     {Dir: filepath.Join(dir, "a b")},
		" FILE://localhost" + url + " ": {Dir: dir},
		dir + "/100%":                   {Dir: filepath.Join(dir, "100%")},
		"s3://b":                        {S3: &s3store.Config{Bucket: "b"}},
		"S3://b/Usher/1/?Region=EU-West-1&endpoint=http://127.0.0.1:8333&forcePathStyle=false": {S3: &s3store.Config{
			Bucket: "b", Prefix: "Usher/1", Region: "eu-west-1", Endpoint: "http://127.0.0.1:8333", PathStyle: new(false),
		}},
	} {
		if got, err := storeurl.Parse(text); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, %v", text, got, err)
		}
	}
	for text, want := range map[string]string{
		"": "want file", "backups": "want file", "ftp://b": "want file", "gs://b": "HMAC", "file://mnt/b": "three slashes", "file:b": "three slashes",
		"file://" + url + "?b": "%3F", "file:///a#b": "%23", "file:///100%": "%25", "s3:///p": "no bucket", "s3://127.0.0.1:9000/b": "endpoint=",
		"https://s3.example/b": "endpoint=https", "s3://key:hunter2@b": "credentials", "s3://key:hunter2/x@b": "credentials",
		"s3://b?secret=hunter2": "unknown parameter", "s3://b?region=a&region=b": "twice", "s3://b?path-style=maybe": "true or false",
	} {
		if _, err := storeurl.Parse(text); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}
