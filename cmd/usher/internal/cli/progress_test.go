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
			time.Sleep(time.Second)
		}
		bar.End()
		const want = `[###                           ]  10 %  1 of 10 objects
[##################            ]  60 %  6 of 10 objects
[##############################] 100 %  10 of 10 objects
`
		if log.String() != want {
			t.Errorf("a log got\n%s", log.String())
		}

		log.Reset()
		bar = &Progress{out: term.Err, units: "objects", live: true}
		bar.Set(100, 1000)
		bar.Set(1, 2)
		bar.End()
		if got := strings.Split(log.String(), "\r"); len(got) != 3 || len(got[2]) != len(got[1])+1 || !strings.HasSuffix(got[2], " \n") {
			t.Errorf("a terminal got %q, want the second bar to cover the first", got)
		}
	})
}
