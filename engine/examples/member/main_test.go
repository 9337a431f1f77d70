//go:build slow

package main

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/usherhq/usher/raftfsm/testkit"
)

// asExample is set in the environment of a test binary that is to run the example instead of the tests.
const asExample = "USHER_TEST_RUN_EXAMPLE"

func TestMain(m *testing.M) {
	if os.Getenv(asExample) != "" {
		main()
		return
	}
	m.Run()
}

// TestThreePrograms runs the example as its package comment describes, and counts the seats.
func TestThreePrograms(t *testing.T) {
	dir := t.TempDir()
	join := []string{testkit.ReservePort(t), testkit.ReservePort(t), testkit.ReservePort(t)}
	holds := make([]int, 3)
	var selling, running sync.WaitGroup
	sold := make(chan struct{})
	for i, id := range []string{"a", "b", "c"} {
		cmd := exec.Command(os.Args[0], "-id", id, "-dir", filepath.Join(dir, id), "-listen", join[i], "-join", strings.Join(join, ","))
		cmd.Env = append(os.Environ(), asExample+"=1")
		cmd.Stderr = os.Stderr
		in, err := cmd.StdinPipe()
		if err != nil {
			t.Fatal(err)
		}
		out, err := cmd.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		selling.Add(1)
		running.Go(func() {
			if err := start(cmd, out, id, &holds[i]); err != nil {
				t.Errorf("%s: %v", id, err)
			}
			selling.Done()
			<-sold // the other processes need this one's vote
			if err := in.Close(); err != nil {
				t.Error(err)
			}
			if err := cmd.Wait(); err != nil {
				t.Errorf("%s: %v", id, err)
			}
		})
	}
	selling.Wait()
	close(sold)
	running.Wait()
	if holds[0]+holds[1]+holds[2] != 200 {
		t.Errorf("they hold %v, of 200 seats", holds)
	}
}

func start(cmd *exec.Cmd, out io.Reader, id string, held *int) error {
	if err := cmd.Start(); err != nil {
		return err
	}
	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		return err
	}
	_, err = fmt.Sscanf(line, id+" holds %d seats", held)
	return err
}
