package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// The platforms of .goreleaser.yaml. TestLicenses in .ci/release compares the result with what their binaries contain.
var (
	systems       = []string{"linux", "darwin", "windows"}
	architectures = []string{"amd64", "arm64"}
)

var (
	licenseFile = regexp.MustCompile(`(?i)^((un)?licen[cs]e|copying)([-_.].*)?$`)
	noticeFile  = regexp.MustCompile(`(?i)^(notice|patents)(\.txt|\.md)?$`)
)

// goPackage is the output of go list. Module is nil in the standard library.
type goPackage struct {
	Dir        string
	EmbedFiles []string
	Module     *struct {
		Path, Version, Dir string
		Main               bool
	}
}

// linkedPackages returns the packages of the binary on each platform. Most occur several times.
func linkedPackages(repository string) (all []goPackage, err error) {
	for _, system := range systems {
		for _, architecture := range architectures {
			out, err := runGo(repository, []string{"CGO_ENABLED=0", "GOOS=" + system, "GOARCH=" + architecture},
				"list", "-deps", "-json=Dir,EmbedFiles,Module", "./cmd/usher")
			if err != nil {
				return nil, err
			}
			for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
				var p goPackage
				if err := d.Decode(&p); err != nil {
					return nil, err
				}
				all = append(all, p)
			}
		}
	}
	return all, nil
}

func runGo(dir string, env []string, args ...string) ([]byte, error) {
	var stderr bytes.Buffer
	c := exec.Command("go", args...)
	c.Dir = dir
	c.Env = append(os.Environ(), env...)
	c.Stderr = &stderr
	out, err := c.Output()
	if err != nil {
		return nil, fmt.Errorf("%s go %s: %w: %s", strings.Join(env, " "), strings.Join(args, " "), err, &stderr)
	}
	return out, nil
}

// goComponents returns Go itself and the packages' modules. A module may keep another author's code under its own licence, so
// every directory from a linked package up to the module's root is searched.
func goComponents(repository string, packages []goPackage) ([]*component, error) {
	toolchain, err := goItself(repository)
	if err != nil {
		return nil, err
	}
	modules := map[string]*component{}
	searched := map[string]bool{}
	for _, pkg := range packages {
		module := pkg.Module
		if module == nil || module.Main {
			continue
		}

		c := modules[module.Path]
		if c == nil {
			c = &component{name: module.Path, version: module.Version, source: "go mod download " + module.Path + "@" + module.Version}
			modules[module.Path] = c
			if d, ok := licensesElsewhere[c.String()]; ok {
				c.licenses = append(c.licenses, d)
			} else if !hasLicense(module.Dir) {
				return nil, fmt.Errorf("%s has no licence in its root", c)
			}
		}

		for dir := pkg.Dir; len(dir) >= len(module.Dir) && !searched[dir]; dir = filepath.Dir(dir) {
			searched[dir] = true
			if err := c.addDocuments(module.Dir, dir); err != nil {
				return nil, err
			}
		}
	}
	byName := func(a, b *component) int { return cmp.Compare(a.name, b.name) }
	return append([]*component{toolchain}, slices.SortedFunc(maps.Values(modules), byName)...), nil
}

// goItself returns the runtime and the standard library. The packages that Go vendors from golang.org/x have the same licence, and
// the time zones are in the public domain.
func goItself(repository string) (*component, error) {
	out, err := runGo(repository, nil, "env", "GOVERSION", "GOROOT")
	if err != nil {
		return nil, err
	}
	version, root, _ := strings.Cut(strings.TrimSpace(string(out)), "\n")
	c := &component{name: "Go", version: version, source: "https://go.dev/dl/"}
	return c, c.addDocuments(root, root)
}

func isLicense(e os.DirEntry) bool {
	return !e.IsDir() && licenseFile.MatchString(e.Name()) && filepath.Ext(e.Name()) != ".go"
}

func hasLicense(dir string) bool {
	entries, _ := os.ReadDir(dir) // addDocuments reports the error
	return slices.ContainsFunc(entries, isLicense)
}

func (c *component) addDocuments(root, dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		var list *[]document
		switch {
		case !e.IsDir() && noticeFile.MatchString(e.Name()):
			list = &c.notices
		case isLicense(e):
			list = &c.licenses
		default:
			continue
		}
		path := filepath.Join(dir, e.Name())
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		name, err := filepath.Rel(root, path)
		if err != nil {
			return err
		}
		*list = append(*list, document{filepath.ToSlash(name), string(text)})
	}
	return nil
}
