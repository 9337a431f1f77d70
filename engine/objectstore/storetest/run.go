package storetest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/objectstore"
)

// Run checks that a store does what [objectstore.Store] promises. open returns a new, empty store on each call.
func Run(t *testing.T, open func(t *testing.T) objectstore.Store) {
	for _, c := range []struct {
		name string
		test func(*testing.T, objectstore.Store)
	}{
		{"objects", objects}, {"lists", lists}, {"siblings", siblings}, {"atomic", atomicPuts}, {"cancelled", cancelled},
		// Last: in a SeaweedFS that has just started, concurrent writes keep cancelling each other (seaweedfs/seaweedfs#10947).
		{"long list", longList},
	} {
		t.Run(c.name, func(t *testing.T) { c.test(t, open(t)) })
	}
}

// Names returns all names below dir. An error fails the test.
func Names(t testing.TB, s objectstore.Store, dir string) (names []string) {
	t.Helper()
	for name, err := range s.List(t.Context(), dir) {
		if err != nil {
			t.Fatalf("List(%s): %v", dir, err)
		}
		names = append(names, name)
	}
	return names
}

func put(t *testing.T, s objectstore.Store, name string, data []byte) {
	t.Helper()
	if err := s.Put(t.Context(), name, data); err != nil {
		t.Errorf("Put(%s): %v", name, err)
	}
}

func remove(t *testing.T, s objectstore.Store, name string) {
	t.Helper()
	if err := s.Delete(t.Context(), name); err != nil {
		t.Errorf("Delete(%s): %v", name, err)
	}
}

func wantContent(t *testing.T, s objectstore.Store, name string, want []byte) {
	t.Helper()
	if got, err := s.Get(t.Context(), name); err != nil || !bytes.Equal(got, want) {
		t.Errorf("Get(%s): %d bytes, %v; want the %d that were put", name, len(got), err, len(want))
	}
}

func objects(t *testing.T, s objectstore.Store) {
	large := make([]byte, 9<<20)
	_, _ = rand.NewChaCha8([32]byte{}).Read(large)
	for _, name := range []string{"top", "a/B/c-1.log"} {
		for _, want := range [][]byte{[]byte("first"), large, nil, []byte("last")} {
			data := bytes.Clone(want)
			put(t, s, name, data)
			if !bytes.Equal(data, want) {
				t.Errorf("Put(%s) has changed its data", name)
			}
			clear(data)
			wantContent(t, s, name, want)
		}
		for range 2 {
			remove(t, s, name)
			if _, err := s.Get(t.Context(), name); !errors.Is(err, objectstore.ErrNotFound) {
				t.Errorf("Get(%s) after Delete: %v, want ErrNotFound", name, err)
			}
		}
	}
}

func lists(t *testing.T, s objectstore.Store) {
	names := []string{"log/00/Z", "log/00/a", "log/01/0/x", "log/01/1/x", "log/10/a"}
	for _, name := range slices.Backward(append([]string{"logs/a", "lo/a"}, names...)) {
		put(t, s, name, []byte(name))
	}
	for dir, want := range map[string][]string{"log/": names, "log/01/": names[2:4], "log/0/": nil, "none/": nil} {
		if got := Names(t, s, dir); !slices.Equal(got, want) {
			t.Errorf("List(%s): %v, want %v", dir, got, want)
		}
	}
	for name, err := range s.List(t.Context(), "log/") {
		if name != names[0] || err != nil {
			t.Errorf("the first name: %s, %v", name, err)
		}
		break
	}
	scanner, ok := s.(objectstore.Scanner)
	if !ok {
		return
	}
	for after, want := range map[string][]string{"": names, names[0]: names[1:], "log/01/0/w": names[2:], "log/02/x": names[4:], names[4]: nil} {
		var got []string
		err := scanner.Scan(t.Context(), "log/", after, func(name string, modified time.Time) bool {
			got = append(got, name)
			return !modified.IsZero()
		})
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("Scan after %q: %v, %v, want %v, each with its time", after, got, err, want)
		}
	}
}

// longList deletes what it lists, as pruning does.
func longList(t *testing.T, s objectstore.Store) {
	var want, got []string
	for i := range 130 {
		want = append(want, fmt.Sprintf("log/%d/%03d", i/50, i))
	}
	var puts sync.WaitGroup
	for chunk := range slices.Chunk(want, 10) {
		puts.Go(func() {
			for _, name := range chunk {
				put(t, s, name, []byte{1})
			}
		})
	}
	puts.Wait()
	for name, err := range s.List(t.Context(), "log/") {
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, name)
		remove(t, s, name)
	}
	if left := Names(t, s, "log/"); !slices.Equal(got, want) || len(left) > 0 {
		t.Errorf("listed %v and left %v, want all %d in order", got, left, len(want))
	}
}

func atomicPuts(t *testing.T, s objectstore.Store) {
	version := func(b byte) []byte { return bytes.Repeat([]byte{b}, 200_000+int(b)) }
	put(t, s, "x/object", version(0))
	var all sync.WaitGroup
	for writer := range byte(2) {
		all.Go(func() {
			for i := range byte(5) {
				put(t, s, "x/object", version(10*writer+i))
			}
		})
	}
	for range 20 {
		if got, err := s.Get(t.Context(), "x/object"); err != nil || len(got) == 0 || !bytes.Equal(got, version(got[0])) {
			t.Errorf("Get during Puts: %d bytes, %v; want one whole version", len(got), err)
		}
	}
	all.Wait()
}

// siblings checks that deleting a directory's last object does not disturb a Put into that directory.
func siblings(t *testing.T, s objectstore.Store) {
	var all sync.WaitGroup
	for _, name := range []string{"x/y/a", "x/y/b"} {
		all.Go(func() {
			for range 10 {
				put(t, s, name, []byte(name))
				wantContent(t, s, name, []byte(name))
				remove(t, s, name)
			}
		})
	}
	all.Wait()
}

func cancelled(t *testing.T, s objectstore.Store) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	errs := map[Op]error{Put: s.Put(ctx, "x/a", nil), Delete: s.Delete(ctx, "x/a"), List: nil}
	_, errs[Get] = s.Get(ctx, "x/a")
	for _, err := range s.List(ctx, "x/") {
		errs[List] = err
	}
	for op, err := range errs {
		if !errors.Is(err, context.Canceled) {
			t.Errorf("%s: %v, want the context's error", op, err)
		}
	}
}
