package cli

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		term := NewTerm(nil, nil, &log)
		term.Progress("objects").End()
		bar := term.Progress("objects")
		for done := 1; done <= 10; done++ {
			bar.Set(done, 10)
			time.Sleep(900 * time.Millisecond)
		}
		time.Sleep(time.Minute)
		bar.End()
		const want = `[##################            ]  60 %  6 of 10 objects
[##############################] 100 %  10 of 10 objects
`
		if log.String() != want {
			t.Errorf("a log got\n%q", log.String())
		}

		log.Reset()
		term.Err.terminal = true
		bar = term.Progress("objects")
		bar.Set(100, 1000)
		time.Sleep(300 * time.Millisecond)
		bar.Set(1, 2)
		bar.End()
		const eraseLineAbove = "\x1b[A\x1b[K"
		first, second, _ := strings.Cut(log.String(), eraseLineAbove)
		if !strings.HasSuffix(first, "100 of 1000 objects\n") || !strings.HasSuffix(second, "1 of 2 objects\n") {
			t.Errorf("a terminal got %q, want the second bar to replace the first", log.String())
		}
	})
}

func TestProgressThatEndsAtOnce(t *testing.T) {
	var log strings.Builder
	bar := NewTerm(nil, nil, &log).Progress("objects")
	bar.Set(1, 3)
	bar.End()
	if want := "[##########                    ]  33 %  1 of 3 objects\n"; log.String() != want {
		t.Errorf("got %q", log.String())
	}
}
