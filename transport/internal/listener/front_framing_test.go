package listener

import (
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
)

func TestConnectionEndsAfterAmbiguousFraming(t *testing.T) {
	const coding = "Transfer-Encoding: chunked"
	old := func(headers ...string) string {
		return strings.Replace(message("POST /", hot, append(headers, hotLength, "Connection: keep-alive")...), "HTTP/1.1", "HTTP/1.0", 1)
	}
	chunked := message("POST /", hotChunks, coding)
	both := message("POST /", hotChunks, coding, "Content-Length: 4")

	// A reverse proxy clears the response's header after an interim response.
	clearing := func(w http.ResponseWriter, r *http.Request) {
		clear(w.Header())
		echo(w, r)
	}
	for text, responses := range map[string]int{
		both:                                   1,
		old(coding):                            1,
		old("Transfer-Encoding: gzip"):         1,
		strings.Replace(both, "\r\n", "\n", 5): 1,
		post + chunked + coldPost + "~" + both: 4,
		message("POST /unread", hotChunks, "content-length: 4", "A: b", "TRANSFER-ENCODING: chunked"): 1,
		message("OPTIONS *", hotChunks, coding, "Content-Length: 4"):                                  1,

		// The connection goes on.
		chunked + coldPost + chunked: 4,
		old() + old():                3,
		message("OPTIONS *", ""):     2,
	} {
		for _, step := range []int{1, 7, 1 << 20} {
			synctest.Test(t, func(t *testing.T) {
				transcript := converse(t, NewFront(newHTTP(clearing), new(Tracker), echoHot), text+hot, step)
				if got := strings.Count(strings.Join(transcript, "\n"), " 200 OK"); got != responses {
					t.Errorf("%q in steps of %d: %d responses, want %d", text, step, got, responses)
				}
			})
		}
	}
}
