// Package release checks the files of a release, which `.ci/run release` has built in a tagged copy of the checkout. The tests that
// install them are in .ci/recipes/install_test.go.
package release

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/usherhq/usher"

var (
	repository = flag.String("release", "", "the tagged `directory`, with the release in dist")
	version    string // without the v
)

func TestMain(m *testing.M) {
	flag.Parse()
	tag, err := exec.Command("git", "-C", *repository, "describe", "--tags", "--exact-match", "--match", "v*").Output()
	if *repository == "" || err != nil {
		fmt.Println("the tests need -release with a tagged directory: use .ci/run release")
		os.Exit(1)
	}
	version = strings.TrimSpace(string(tag[1:]))
	m.Run()
}

type platform struct{ system, architecture string }

var platforms = []platform{
	{"linux", "amd64"}, {"linux", "arm64"}, {"darwin", "amd64"}, {"darwin", "arm64"}, {"windows", "amd64"}, {"windows", "arm64"},
}

// name returns the name of the platform's files, without extension.
func (p platform) name() string { return "usher_" + version + "_" + p.system + "_" + p.architecture }

func (p platform) archive() string {
	if p.system == "windows" {
		return p.name() + ".zip"
	}
	return p.name() + ".tar.gz"
}

func (p platform) binary() string {
	if p.system == "windows" {
		return "usher.exe"
	}
	return "usher"
}

// unpack returns the files of the platform's archive. All must be in one directory, which has the archive's name.
func (p platform) unpack(t *testing.T) files {
	t.Helper()
	all := unpack(t, dist(p.archive()))
	inside := files{}
	for name, f := range all {
		name, ok := strings.CutPrefix(name, p.name()+"/")
		if !ok {
			t.Fatalf("%s is outside the archive's directory", name)
		}
		inside[name] = f
	}
	return inside
}

func dist(name string) string { return filepath.Join(*repository, "dist", name) }

// source returns a file of the repository.
func source(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(*repository, path))
	check(t, err)
	return string(text)
}

// files has the regular files of an archive, by path.
type files map[string]file

type file struct {
	text string
	mode fs.FileMode
}

// are checks that there are exactly these files.
func (f files) are(t *testing.T, names ...string) {
	t.Helper()
	slices.Sort(names)
	if got := slices.Sorted(maps.Keys(f)); !slices.Equal(got, names) {
		t.Errorf("the files are\n%q, want\n%q", got, names)
	}
}

// unpack reads a zip file, or a tar file with gzip.
func unpack(t *testing.T, path string) files {
	t.Helper()
	raw, err := os.ReadFile(path)
	check(t, err)
	if filepath.Ext(path) != ".zip" {
		r, err := gzip.NewReader(bytes.NewReader(raw))
		check(t, err)
		return untar(t, r)
	}
	r, err := zip.NewReader(bytes.NewReader(raw), int64(len(raw)))
	check(t, err)
	all := files{}
	for _, f := range r.File {
		if f.Mode().IsRegular() {
			text, err := fs.ReadFile(r, f.Name)
			check(t, err)
			all[f.Name] = file{string(text), f.Mode()}
		}
	}
	return all
}

func untar(t *testing.T, from io.Reader) files {
	t.Helper()
	all := files{}
	for r := tar.NewReader(from); ; {
		h, err := r.Next()
		if err == io.EOF {
			return all
		}
		check(t, err)
		if h.Typeflag == tar.TypeReg {
			text, err := io.ReadAll(r)
			check(t, err)
			all[strings.TrimPrefix(h.Name, "./")] = file{string(text), fs.FileMode(h.Mode)}
		}
	}
}

// run runs a script that must succeed, and returns its standard output.
func run(t *testing.T, dir, script string) string {
	t.Helper()
	var stderr bytes.Buffer
	c := exec.Command("bash", "-euo", "pipefail", "-c", script)
	c.Dir = dir
	c.Stderr = &stderr
	out, err := c.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", script, err, out[:min(len(out), 2000)], &stderr)
	}
	return string(out)
}

func contains(t *testing.T, what, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%s lacks %q:\n%.1000s", what, part, text)
		}
	}
}

func decode[T any](t *testing.T, text string) (v T) {
	t.Helper()
	check(t, json.Unmarshal([]byte(text), &v))
	return v
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
