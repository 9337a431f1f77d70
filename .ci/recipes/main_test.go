// Package recipes runs what docs/operations and deploy/ tell operators to do, with the real programs: systemd, nginx, cron,
// Prometheus, PostgreSQL, Podman, Compose, Helm and the control plane of Kubernetes. Each test takes its commands and files from the documents.
//
// Recipes name ports, paths and hosts, so they run on throwaway machines (machine_test.go), in a network that has no way
// out. That needs root. `.ci/run recipes` installs the programs.
package recipes

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
)

var (
	tools  = flag.String("tools", "", "the `directory` in which .ci/run has built usher and installed programs")
	cgroup = flag.String("cgroup", "", "set by the test itself: the `directory` for the machines' cgroups")
)

func TestMain(m *testing.M) {
	flag.Parse()
	var err error
	if *cgroup == "" {
		err = isolate()
	} else if m.Run() != 0 {
		os.Exit(1)
	} else if flag.Lookup("test.run").Value.String() == "" {
		err = checkAllRan()
	}
	if err != nil {
		fmt.Println("recipes:", err)
		os.Exit(1)
	}
}

// isolate runs the tests again, with a network and processes of their own. All that they start ends with them.
func isolate() error {
	if runtime.GOOS != "linux" || os.Geteuid() != 0 || *tools == "" {
		return errors.New("the tests need Linux, root and -tools: use .ci/run recipes")
	}
	mounts, err := exec.Command("findmnt", "--noheadings", "--first-only", "--types", "cgroup2", "--output", "TARGET").Output()
	if err != nil {
		return fmt.Errorf("systemd needs cgroup2, which is not mounted: %w", err)
	}
	own, err := os.ReadFile("/proc/self/cgroup")
	if err != nil {
		return err
	}
	_, path, _ := strings.Cut(string(own), "0::")
	dir, err := os.MkdirTemp(filepath.Join(strings.TrimSpace(string(mounts)), strings.TrimSpace(path)), "usher-recipes-")
	if err != nil {
		return err
	}
	// The shell stays as process 1, which must reap orphans.
	const first = `mount -t proc proc /proc && ip link set lo up && "$@"; exit`
	c := exec.Command("bash", append([]string{"-c", first, "bash", must(os.Executable()), "-cgroup", dir}, os.Args[1:]...)...)
	c.Stdout, c.Stderr = os.Stdout, os.Stderr
	asRunner(c)
	return errors.Join(c.Run(), removeCgroups(dir))
}

// removeCgroups removes a cgroup and those below it. Their files cannot be removed, and need not be.
func removeCgroups(root string) error {
	var dirs []string
	err := filepath.WalkDir(root, func(path string, e fs.DirEntry, err error) error {
		if err == nil && e.IsDir() {
			dirs = append(dirs, path)
		}
		return err
	})
	for _, dir := range slices.Backward(dirs) {
		err = errors.Join(err, os.Remove(dir))
	}
	return err
}
