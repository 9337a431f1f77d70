package gate

import (
	"context"
	"io"
	"net/http"
	"testing"
	"time"
)

// slowBody ends with its error after five seconds.
type slowBody struct{ err error }

func (b slowBody) Read([]byte) (int, error) {
	time.Sleep(5 * time.Second)
	return 0, b.err
}

func TestHealth(t *testing.T) {
	const long = 5 * time.Second
	fast := counts{Requests: 1}
	slow := counts{Requests: 1, Slow: 1}
	for name, c := range map[string]struct {
		path            string
		upload          error
		think, download time.Duration
		cancelAfter     time.Duration
		status          int // 0: the handler panics
		want            counts
	}{
		"not found":        {status: 404, want: fast},
		"slow":             {think: long, status: 200, want: slow},
		"failed":           {status: 503, want: slow},
		"panic":            {want: slow},
		"slow download":    {download: long, status: 200, want: fast},
		"slow upload":      {upload: io.EOF, status: 200, want: fast},
		"slow after it":    {upload: io.EOF, think: long, status: 200, want: slow},
		"broken upload":    {upload: io.ErrUnexpectedEOF, status: 502},
		"cancelled early":  {cancelAfter: time.Millisecond, think: time.Second, status: 502},
		"tired of waiting": {cancelAfter: long - time.Second, think: long, status: 502, want: slow},
		"long poll":        {path: "poll", think: long, status: 200},
		"unguarded":        {path: "static", status: 500},
	} {
		inWorld(t, Config{LongPoll: []string{"/poll"}, Except: []string{"/static"}}, func(w *world) {
			ada := w.browser()
			ada.reaches("/poll")
			w.site = func(out http.ResponseWriter, r *http.Request) {
				_, _ = io.ReadAll(r.Body) // the case has the status
				time.Sleep(c.think)
				if c.status == 0 {
					panic(http.ErrAbortHandler)
				}
				out.WriteHeader(c.status)
				time.Sleep(c.download)
			}
			ctx, cancel := context.WithCancel(w.Context())
			defer cancel()
			if c.cancelAfter > 0 {
				time.AfterFunc(c.cancelAfter, cancel)
			}
			r := ada.request("POST", "/"+c.path).WithContext(ctx)
			if c.upload != nil {
				r.Body = io.NopCloser(slowBody{c.upload})
				r.ContentLength = -1
			}
			go func() {
				defer func() { _ = recover() }() // as net/http does
				ada.send(r)
			}()
			w.sleep(time.Minute)
			w.equal(name, w.state().reported, c.want)
		})
	}
}

func TestHangingRequestIsReported(t *testing.T) {
	inWorld(t, Config{}, func(w *world) {
		ada := w.admitted()
		w.site = func(http.ResponseWriter, *http.Request) { <-w.Context().Done() }
		go ada.call()
		w.sleep(4 * time.Second)
		w.equal("reported", w.state().reported, counts{Requests: 2, Slow: 1})
	})
}

func TestOneVisitorCannotMakeTheSiteLookSlow(t *testing.T) {
	inWorld(t, Config{}, func(w *world) {
		w.room.size = 2
		ada := w.admitted()
		eve := w.admitted()
		w.site = func(out http.ResponseWriter, _ *http.Request) { out.WriteHeader(500) }
		failFor := func(visitors ...*browser) {
			for range 60 {
				for _, b := range visitors {
					b.call()
				}
				w.sleep(time.Second)
			}
		}
		failFor(eve)
		w.equal("for one visitor", w.state().reported, counts{Requests: 62, Slow: 1})
		failFor(ada, eve)
		w.equal("for all", w.state().reported, counts{Requests: 182, Slow: 121})
	})
}

func TestStaticFilesDoNotHideSlowPages(t *testing.T) {
	inWorld(t, Config{}, func(w *world) {
		ada := w.admitted()
		for _, kind := range []string{"image", "style", "script", "font", "document", "iframe", "empty"} {
			w.equal(kind, ada.send(ada.request("GET", "/file", "Sec-Fetch-Dest", kind)).Code, 200)
		}
		w.sleep(reportInterval)
		w.equal("the first page, two more, and a script's call", w.state().reported, counts{Requests: 4})
	})
}
