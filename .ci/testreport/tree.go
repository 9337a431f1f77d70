package main

import (
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// tree has the files that git does not ignore, committed or not, as they were when a run began.
//
// A file that changes during the run gets a random checksum, and keeps it even if the edit is undone: a later step may use what was
// built in between. So no result that depends on the file is ever reused, and all other results are.
type tree struct {
	Root  string
	Files map[string]file // by path below Root, with slashes

	entries map[string][]string // the sorted paths in each directory; nil until it is needed
}

type file struct {
	Sum     string // of the contents, and of whether the file is executable
	Stamp   string // the size, mode and time of modification; "" if the file is gone
	Changed bool   // during the run
}

func readTree(root string) (*tree, error) {
	t := &tree{Root: root, Files: map[string]file{}}
	names, err := t.listFiles()
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		stamp := t.stamp(name)
		if stamp == "" {
			continue
		}
		sum, err := t.checksum(name)
		if err != nil {
			return nil, err
		}
		t.Files[name] = file{Sum: sum, Stamp: stamp}
	}
	return t, nil
}

func (t *tree) listFiles() ([]string, error) {
	git := exec.Command("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard")
	git.Dir = t.Root
	git.Stderr = os.Stderr
	out, err := git.Output()
	if err != nil {
		return nil, fmt.Errorf("git ls-files: %w", err)
	}
	return strings.FieldsFunc(string(out), func(r rune) bool { return r == 0 }), nil
}

func (t *tree) stamp(name string) string {
	info, err := os.Stat(filepath.Join(t.Root, name))
	if err != nil || info.IsDir() {
		return ""
	}
	return fmt.Sprint(info.Size(), info.Mode(), info.ModTime().UnixNano())
}

func (t *tree) checksum(name string) (string, error) {
	name = filepath.Join(t.Root, name)
	info, err := os.Stat(name)
	if err != nil {
		return "", err
	}
	text, err := os.ReadFile(name)
	return hash(fmt.Sprint(info.Mode()&0o100), string(text)), err
}

// noteEdits marks the files that were written or deleted, and reports whether there were any. With rewrites, a file that was written
// but has the same contents stays as it is.
func (t *tree) noteEdits(rewrites bool) (found bool, err error) {
	for name, f := range t.Files {
		stamp := t.stamp(name)
		if f.Changed || stamp == f.Stamp {
			continue
		}
		found = true
		sum, err := t.checksum(name)
		if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, syscall.EISDIR) {
			return found, err
		}
		if rewrites && sum == f.Sum {
			t.Files[name] = file{Sum: sum, Stamp: stamp}
		} else {
			t.Files[name] = file{Sum: rand.Text(), Changed: true}
		}
	}
	return found, nil
}

// noteNewFiles adds the files that were created, as changed ones.
func (t *tree) noteNewFiles() error {
	names, err := t.listFiles()
	for _, name := range names {
		if _, known := t.Files[name]; !known && t.stamp(name) != "" {
			t.Files[name] = file{Sum: rand.Text(), Changed: true}
			t.entries = nil
		}
	}
	return err
}

// find returns the sorted paths of the files that are in a set.
func (t *tree) find(in func(name string) bool) (names []string) {
	for name := range t.Files {
		if in(name) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

func (t *tree) hasChanged(name string) bool { return t.Files[name].Changed }

// digest covers the contents of files, the names in directories, and that the other paths do not exist.
func (t *tree) digest(paths []string) string {
	var parts []string
	for _, name := range paths {
		parts = append(parts, name, t.Files[name].Sum, strings.Join(t.list(name), "\n"))
	}
	return hash(parts...)
}

// list returns the paths of the files and directories in a directory.
func (t *tree) list(dir string) []string {
	if t.entries == nil {
		t.entries = map[string][]string{}
		seen := map[string]bool{".": true}
		for _, name := range slices.Sorted(maps.Keys(t.Files)) {
			for ; !seen[name]; name = path.Dir(name) {
				seen[name] = true
				t.entries[path.Dir(name)] = append(t.entries[path.Dir(name)], name)
			}
		}
	}
	return t.entries[dir]
}

// relative returns the path in the tree of an absolute one, and false if that is outside.
func (t *tree) relative(absolute string) (string, bool) {
	if name, err := filepath.Rel(t.Root, absolute); err == nil && filepath.IsLocal(name) {
		return filepath.ToSlash(name), true
	}
	return "", false
}

func hash(parts ...string) string {
	h := sha256.New()
	for _, part := range parts {
		fmt.Fprintf(h, "%d %s", len(part), part)
	}
	return fmt.Sprintf("%.16x", h.Sum(nil))
}

// sortedSet sorts the strings, and removes duplicates.
func sortedSet(all []string) []string { return slices.Compact(slices.Sorted(slices.Values(all))) }
