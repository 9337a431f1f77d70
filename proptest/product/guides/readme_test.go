//go:build slow && !race

package guides

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/proptest/process"
)

// runProgram runs a program to its end, and returns its output.
func runProgram(t *testing.T, dir, name string, args ...string) string {
	t.Helper()
	var out, wrong bytes.Buffer
	c := exec.CommandContext(t.Context(), name, args...)
	c.Dir = dir
	c.Stdout = &out
	c.Stderr = &wrong
	c.WaitDelay = 20 * time.Second
	if err := c.Run(); err != nil {
		t.Fatalf("%s %s: %v\n%s%s", name, strings.Join(args, " "), err, out.Bytes(), wrong.Bytes())
	}
	return out.String()
}

const module = "github.com/usherhq/usher"

// newModule returns the directory of a new module that uses this source, with the same versions of its dependencies.
func newModule(t *testing.T) string {
	t.Helper()
	root, errRoot := filepath.Abs(repository)
	mod, errMod := os.ReadFile(filepath.Join(root, "go.mod"))
	sums, errSums := os.ReadFile(filepath.Join(root, "go.sum"))
	if err := errors.Join(errRoot, errMod, errSums); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	own := strings.Replace(string(mod), "module "+module, "module example.com/shop", 1)
	writeText(t, filepath.Join(dir, "go.mod"), own+"\nrequire "+module+" v0.0.0\nreplace "+module+" => "+root+"\n")
	writeText(t, filepath.Join(dir, "go.sum"), string(sums))
	return dir
}

func writeText(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// TestReadmeNode follows the README, and runs examples of the manual against the same node: those of
// the JavaScript client, and websocket frames.
func TestReadmeNode(t *testing.T) {
	t.Parallel()
	readme := Open(t, "README.md")
	out := readme.Follow()
	if !strings.Contains(out, `"status":"booked"`) || !strings.Contains(out, `"amount":{"amount":24000,"currency":"EUR"},"tickets"`) {
		t.Errorf("the commands said\n%s", out)
	}
	addr := readme.Address(API)
	dir := readme.Dir
	// The event of docs/guides/waiting-room.md, which lets everybody in at once.
	runProgram(t, dir, "./usher", "event", "create", "--server", addr, "--chart-id", "metalist", "--venue-id", "metalist",
		"--event-date", "2030-06-01", "--waiting-room", "500,3000")

	// Deltas may arrive together with the snapshot. The example's second run must find the seat taken that the first one buys.
	buy := clientExample(t, "Live updates")
	runScript(t, dir, addr, buy, `\d+ seats are free`, `^booked$`)
	speakFrames(t, "ws://"+addr+"/v1/live", blocks(t, "docs/api/live.md", "text")[0])
	runScript(t, dir, addr, buy, `^\d+ seats are free`, `^taken: .*west-1-1-3.*instead: `)
	runScript(t, dir, addr, clientExample(t, "Join a queue"), `^admitted`)
}

// clientExample returns the example of the JavaScript client below a heading, after the lines that all examples begin with.
func clientExample(t *testing.T, heading string) string {
	t.Helper()
	page, err := os.ReadFile(filepath.Join(repository, "docs/reference/components.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, client, _ := strings.Cut(string(page), "\n## JavaScript client\n")
	examples := slices.DeleteFunc(Blocks(client), func(b Block) bool { return b.Language != "js" })
	i := slices.IndexFunc(examples, func(b Block) bool { return b.Heading == heading })
	if len(examples) != 3 || i < 1 {
		t.Fatalf("the JavaScript client has %d examples, want its setup and two more, one of them below %q", len(examples), heading)
	}
	return examples[0].Text + examples[i].Text
}

// runScript runs a script of the manual against a node, and checks that its output has matching lines.
func runScript(t *testing.T, dir, addr, script string, lines ...string) {
	t.Helper()
	root, err := filepath.Abs(repository)
	if err != nil {
		t.Fatal(err)
	}
	script = regexp.MustCompile(`https?://[a-z0-9.:]+`).ReplaceAllString(script, "http://"+addr)
	script = strings.Replace(script, "http://"+addr+"/usher.js", filepath.Join(root, "transport/web/static/usher.js"), 1)
	// The script would not end by itself, because its watcher keeps it running.
	writeText(t, filepath.Join(dir, "shop.mjs"), fmt.Sprintf(endsWhenSaid, strings.Join(lines, "/ms, /"))+script)
	out := runProgram(t, dir, "node", "shop.mjs")
	for _, want := range lines {
		if !regexp.MustCompile(`(?ms)` + want).MatchString(out) {
			t.Errorf("the script said\n%swithout %q", out, want)
		}
	}
}

// endsWhenSaid ends a script when its output is complete, or after a minute.
const endsWhenSaid = `let said = '';
const say = console.log;
console.log = (...words) => {
  say(...words);
  said += words.map((word) => (typeof word === 'string' ? word : JSON.stringify(word))).join(' ') + '\n';
  if ([/%s/ms].every((line) => line.test(said))) process.exit(0);
};
setTimeout(() => process.exit(0), 60_000);
`

// speakFrames sends each frame after →, and checks that the response begins like the frame after ←.
func speakFrames(t *testing.T, url, frames string) {
	t.Helper()
	ws, _, err := websocket.DefaultDialer.Dial(url, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer ws.Close()
	lines := strings.Split(frames, "\n")
	ask, _ := strings.CutPrefix(lines[0], "→ ")
	want, _, _ := strings.Cut(strings.TrimPrefix(lines[1], "← "), "…")
	if err := ws.WriteMessage(websocket.TextMessage, []byte(ask)); err != nil {
		t.Fatal(err)
	}
	_ = ws.SetReadDeadline(time.Now().Add(time.Minute))
	_, got, err := ws.ReadMessage()
	if err != nil || !strings.HasPrefix(string(got), want) || !strings.Contains(string(got), `"version":6,`) {
		t.Errorf("%s is answered with\n%s %v\nthe manual says\n%s", ask, got, err, lines[1])
	}
}

// TestManualCluster runs the example cluster of docs/operations/cluster.md, with other ports.
func TestManualCluster(t *testing.T) {
	t.Parallel()
	script := blocks(t, "docs/operations/cluster.md", "bash")
	if len(script) != 1 {
		t.Fatalf("%d clusters in the manual", len(script))
	}
	dir := t.TempDir()
	if err := os.Symlink(process.Binary(t), filepath.Join(dir, "usher")); err != nil {
		t.Fatal(err)
	}
	root, err := filepath.Abs(repository)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(filepath.Join(root, "transport"), filepath.Join(dir, "transport")); err != nil {
		t.Fatal(err)
	}
	var ports []string
	for _, decade := range []string{"127.0.0.1:808", "127.0.0.1:909", "127.0.0.1:700"} {
		ports = append(ports, decade, "127.0.0.1:"+freeDecade(t))
	}
	// Kill all nodes at the end, whatever happens.
	end := "trap 'kill -9 $(jobs -p) 2>/dev/null; wait' EXIT\n"
	out := runProgram(t, dir, "bash", "-euo", "pipefail", "-mc", end+strings.NewReplacer(ports...).Replace(script[0]))
	if !strings.Contains(out, `"status":"held"`) || strings.Count(out, "active") != 3 {
		logs, _ := filepath.Glob(filepath.Join(dir, "node-*.log"))
		for _, log := range logs {
			text, _ := os.ReadFile(log) // empty if it cannot be read
			t.Logf("%s\n%s", log, text)
		}
		t.Errorf("the commands said\n%s", out)
	}
}

// freeDecade returns a port without its last digit. The ports that end in 1, 2 and 3 are free.
func freeDecade(t *testing.T) string {
	t.Helper()
	for base := 2000 + os.Getpid()%1000; base < 6000; base++ {
		free := true
		for n := 1; n <= 3 && free; n++ {
			ln, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d%d", base, n))
			free = err == nil
			if free {
				if err := ln.Close(); err != nil {
					t.Fatal(err)
				}
			}
		}
		if free && !decades[base] {
			decades[base] = true
			return fmt.Sprint(base)
		}
	}
	t.Fatal("no three ports in a row are free")
	return ""
}

var decades = map[int]bool{} // already returned by freeDecade
