// Command released compares this source's program with a released one, because what users have built on the released one
// must keep working. It makes the same requests to both. Everything that the released program has must still be there:
// commands, flags and variables; answers with their fields; frames of websockets; metrics; and the exported names of
// Go packages. The new program may have more of each.
//
//	go run ./.ci/released OLD NEW SOURCE
//
// OLD and NEW are binaries, SOURCE is the folder that OLD was built from. Run it in the module's folder.
package main

import (
	"fmt"
	"os"
)

func main() {
	if len(os.Args) != 4 {
		fmt.Fprintln(os.Stderr, "usage: released OLD NEW SOURCE")
		os.Exit(2)
	}
	lost, err := compare(os.Args[1], os.Args[2], os.Args[3])
	if err != nil {
		fmt.Fprintln(os.Stderr, "released:", err)
		os.Exit(1)
	}
	for _, l := range lost {
		fmt.Println("  LOST", l)
	}
	if len(lost) > 0 {
		os.Exit(1)
	}
}

// compare returns what the new program has lost.
func compare(old, now, source string) ([]string, error) {
	lost, err := lostOfGoAPI(source, ".")
	if err != nil {
		return nil, err
	}
	words, err := lostOfCommandLine(old, now)
	if err != nil {
		return nil, err
	}
	a, err := startServer(old)
	if err != nil {
		return nil, err
	}
	defer a.stop()
	b, err := startServer(now)
	if err != nil {
		return nil, err
	}
	defer b.stop()
	both := &pair{old: a, now: b, lost: append(lost, words...), asked: map[string]bool{}}
	for _, check := range []func() error{both.calls, both.frames, both.metrics, func() error { return both.allRoutes(source) }} {
		if err := check(); err != nil {
			return nil, err
		}
	}
	return both.lost, nil
}
