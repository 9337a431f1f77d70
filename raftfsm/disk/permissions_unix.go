//go:build unix

package disk

import (
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

func mayRead(path string) error {
	return unix.Faccessat(unix.AT_FDCWD, path, unix.R_OK, unix.AT_EACCESS)
}

func explainDenied(dir string, denied *fs.PathError) error {
	if _, statErr := os.Stat(dir); statErr != nil {
		return explainMissing(dir, denied)
	}
	if uid := uidOf(dir); uid > 0 && uid != os.Geteuid() {
		return &deniedError{fmt.Sprintf("usher: data directory %s: %v: it belongs to user %s, but this process runs as %s: start it as %s", dir, denied, userName(uid), currentUser(), userName(uid)), denied}
	}

	count, first := foreignFiles(dir)
	if count == 0 {
		return &deniedError{fmt.Sprintf("usher: data directory %s: %v: it belongs to user %s, as does this process, but its permissions deny access. To fix this: chmod -R u+rwX %s", dir, denied, currentUser(), shellQuote(dir)), denied}
	}
	what := "a file in it belongs"
	if first == dir {
		what = "it belongs"
	} else if count > 1 {
		what = fmt.Sprintf("%d files in it belong", count)
	}
	return &deniedError{fmt.Sprintf("usher: data directory %s: %v: %s to user %s, but this process runs as %s. Was usher once started as another user? To fix this: chown -R %s %s",
		dir, denied, what, userName(uidOf(first)), currentUser(), withGroup(os.Geteuid(), os.Getegid()), shellQuote(dir)), denied}
}

func explainMissing(dir string, denied *fs.PathError) error {
	above := filepath.Dir(filepath.Clean(dir))
	for uidOf(above) < 0 && above != filepath.Dir(above) {
		above = filepath.Dir(above)
	}
	if unix.Faccessat(unix.AT_FDCWD, above, unix.X_OK, unix.AT_EACCESS) != nil {
		return &deniedError{fmt.Sprintf("usher: data directory %s: %v: %s belongs to user %s, and this process runs as %s, who cannot enter it. Choose another directory", dir, denied, above, userName(uidOf(above)), currentUser()), denied}
	}
	return &deniedError{fmt.Sprintf("usher: data directory %s: %v: %s belongs to user %s, but this process runs as %s. To create the directory: install -d -m 0700 -o %s %s",
		dir, denied, above, userName(uidOf(above)), currentUser(), currentUser(), shellQuote(dir)), denied}
}

func explainDeniedFile(err error, path string) error {
	uid := uidOf(path)
	if uid < 0 {
		return err
	}
	return &deniedError{fmt.Sprintf("%v: the file belongs to user %s, but this process runs as %s", err, userName(uid), currentUser()), err}
}

// Misplaced returns a warning if this process is root and the directory's owner could not use what it writes, and otherwise "".
func Misplaced(dir string) string {
	uid := uidOf(dir)
	if os.Geteuid() != 0 || uid <= 0 {
		return ""
	}
	return fmt.Sprintf("this process runs as root, but the data directory belongs to user %s, who cannot use the files written now. Before the next start as %s, run: chown -R %s %s",
		userName(uid), userName(uid), withGroup(uid, gidOf(dir)), shellQuote(dir))
}

func foreignFiles(dir string) (count int, first string) {
	_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if uid := uidOf(path); uid >= 0 && uid != os.Geteuid() && filepath.Base(path) != "lost+found" {
			count++
			if first == "" {
				first = path
			}
		}
		if err != nil {
			return fs.SkipDir
		}
		return nil
	})
	return count, first
}

func uidOf(path string) int {
	if s := statOf(path); s != nil {
		return int(s.Uid)
	}
	return -1
}

func gidOf(path string) int {
	if s := statOf(path); s != nil {
		return int(s.Gid)
	}
	return -1
}

func statOf(path string) *syscall.Stat_t {
	info, err := os.Lstat(path)
	if err != nil {
		return nil
	}
	s, _ := info.Sys().(*syscall.Stat_t)
	return s
}

func currentUser() string { return userName(os.Geteuid()) }

func withGroup(uid, gid int) string {
	group := strconv.Itoa(gid)
	if g, err := user.LookupGroupId(group); err == nil {
		group = g.Name
	}
	return userName(uid) + ":" + group
}

func userName(uid int) string {
	id := strconv.Itoa(uid)
	if u, err := user.LookupId(id); err == nil {
		return u.Username
	}
	return id
}

func shellQuote(path string) string {
	const harmless = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-+,:@"
	needsQuotes := func(r rune) bool { return !strings.ContainsRune(harmless, r) }
	if !strings.ContainsFunc(path, needsQuotes) {
		return path
	}
	return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'"
}
