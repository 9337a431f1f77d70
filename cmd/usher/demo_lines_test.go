//go:build slow

package main

import (
	"context"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/testkit"
)

// TestDemoTryLines runs in a shell the commands that the demo suggests, and checks that the
// answers are the promised ones.
func TestDemoTryLines(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	var out, errs testkit.Text
	done := make(chan int)
	go func() {
		done <- run(ctx, []string{"demo", "--listen", "127.0.0.1:0", "--admin-listen", "off"}, nil, &out, &errs)
	}()
	defer func() {
		cancel()
		if code := <-done; code != 0 {
			t.Errorf("exit code %d: %s", code, &errs)
		}
	}()
	for until := time.Now().Add(time.Minute); !strings.Contains(out.String(), "Ctrl-C"); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(until) {
			t.Fatalf("it says only %q, %q", &out, &errs)
		}
	}
	lines := regexp.MustCompile(`(?m)^  (HOLD=.*|curl .*)$`).FindAllString(out.String(), -1)
	if len(lines) != 5 {
		t.Fatalf("lines to try: %q", lines)
	}
	lines = slices.Insert(lines, 3, lines[2]) // booking twice
	answers, err := exec.Command("sh", "-c", strings.Join(lines, "\necho\n")).CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, answers)
	}
	for _, want := range []string{`"status":"held"`, `seats_unavailable`, `"status":"booked"`, `already_booked`, `payment_declined`} {
		if !strings.Contains(string(answers), want) {
			t.Errorf("%s is not in the answers:\n%s", want, answers)
		}
	}

	// The tickets arrive on the mail page, where the simulated buyers leave nothing.
	inbox, page := regexp.MustCompile(`http://\S+/mail`).FindString(out.String()), []byte(nil)
	for until := time.Now().Add(time.Minute); !strings.Contains(string(page), "me@example.org"); time.Sleep(20 * time.Millisecond) {
		if page, err = exec.Command("curl", "-s", inbox).Output(); err != nil || time.Now().After(until) {
			t.Fatalf("%v: %s", err, page)
		}
	}
	if strings.Count(string(page), "<li>") != 1 {
		t.Errorf("want one message: %s", page)
	}
}
