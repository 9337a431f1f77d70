//go:build linux

package main

import (
	"bufio"
	"database/sql"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

var usherBinary = flag.String("usher", "", "the binary usher; default: one built from this source")

// timeout ends a wait that would never finish. It is long enough for a busy machine.
const timeout = 3 * time.Minute

// await polls check until it returns nil.
func await(t *testing.T, check func() error) {
	t.Helper()
	deadline := time.Now().Add(timeout)
	for err := check(); err != nil; err = check() {
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
		time.Sleep(50 * time.Millisecond)
	}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// build builds the command in dir.
func build(t *testing.T, dir string, flags ...string) string {
	t.Helper()
	binary := filepath.Join(t.TempDir(), "command")
	args := append([]string{"build", "-C", dir, "-ldflags=-s", "-o", binary}, flags...)
	if out, err := exec.Command("go", args...).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return binary
}

// buildMutant builds the shop with one text of a file replaced.
func buildMutant(t *testing.T, file, old, new string) string {
	t.Helper()
	source := string(must(os.ReadFile(file)))
	if strings.Count(source, old) != 1 {
		t.Fatalf("%s must have %q once", file, old)
	}
	mutant := writeTemp(t, []byte(strings.Replace(source, old, new, 1)))
	overlay := writeTemp(t, must(json.Marshal(map[string]any{"Replace": map[string]string{file: mutant}})))
	return build(t, ".", "-overlay", overlay)
}

func writeTemp(t *testing.T, content []byte) string {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// start starts a process that ends with the test. stop sends the signal, and waits for the exit.
func start(t *testing.T, cmd *exec.Cmd, signal syscall.Signal) (stop func()) {
	t.Helper()
	cmd.Stderr = t.Output()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	stop = sync.OnceFunc(func() {
		_ = cmd.Process.Signal(signal) // fails only if it has ended
		_ = cmd.Wait()                 // reports the signal
	})
	t.Cleanup(stop)
	return stop
}

// serve starts a server on a free port, and returns its URL.
func serve(t *testing.T, binary string, args ...string) (url string, kill func()) {
	t.Helper()
	cmd := exec.Command(binary, append(args, "--listen", "127.0.0.1:0")...)
	output := bufio.NewScanner(must(cmd.StdoutPipe()))
	kill = start(t, cmd, syscall.SIGKILL)
	for output.Scan() {
		if _, rest, ok := strings.Cut(output.Text(), "serving http://"); ok {
			address, _, _ := strings.Cut(strings.Fields(rest)[0], "/")
			return "http://" + address, kill
		}
	}
	t.Fatal(binary, " has ended")
	return "", nil
}

func usherCommand(t *testing.T) string {
	if *usherBinary != "" {
		return *usherBinary
	}
	return build(t, "../../../cmd/usher")
}

func startUsher(t *testing.T) (url string) {
	url, _ = serve(t, usherCommand(t), "serve", "--data", t.TempDir(), "--groups", "1", "--admin-listen", "127.0.0.1:0", "--log-level", "error")
	return url
}

// newDatabase returns the flag -db for an empty database.
type newDatabase func(t *testing.T) string

func sqlite(t *testing.T) string { return filepath.Join(t.TempDir(), "orders.db") }

// startPostgres starts a server from the PATH. Each of its databases is a schema.
func startPostgres(t *testing.T) newDatabase {
	dir := must(os.MkdirTemp("", "orders-")) // another user may not enter t.TempDir
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	var attributes syscall.SysProcAttr
	if os.Geteuid() == 0 { // PostgreSQL refuses to run as root
		uid := must(strconv.Atoi(must(user.Lookup("nobody")).Uid))
		attributes.Credential = &syscall.Credential{Uid: uint32(uid), Gid: uint32(uid)}
		if err := os.Chown(dir, uid, uid); err != nil {
			t.Fatal(err)
		}
	}
	command := func(name string, args ...string) *exec.Cmd {
		cmd := exec.Command(name, append(args, "-D", dir)...)
		cmd.Dir = dir
		cmd.SysProcAttr = &attributes
		return cmd
	}
	if out, err := command("initdb", "--no-sync", "--auth", "trust", "--username", "shop").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}

	// The only socket is a file in dir. Only the shop is killed, so the server need not sync.
	start(t, command("postgres", "-h", "", "-k", dir, "-F", "-c", "log_min_messages=fatal"), syscall.SIGINT)
	url := "postgres://shop@/postgres?host=" + dir
	db := must(sql.Open("pgx", url))
	t.Cleanup(func() { _ = db.Close() })
	await(t, db.Ping)
	var schemas atomic.Int32
	return func(*testing.T) string {
		name := fmt.Sprint("shop", schemas.Add(1))
		must(db.Exec("CREATE SCHEMA " + name))
		return url + "&search_path=" + name
	}
}
