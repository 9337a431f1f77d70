package live

import (
	"bytes"
	"testing"

	"github.com/gorilla/websocket"
)

func TestFirstResponsesShareAWrite(t *testing.T) {
	const request = `{"id":1,"unsubscribe":{"event_id":"e"}}`
	overEachLink(t, func(l listening) {
		for _, first := range [][]byte{bytes.Repeat(aRequest, 2), masked(websocket.TextMessage, `{"id":2,"batch":[`+request+`,`+request+`]}`)} {
			ws := l.dial()
			got := make([]byte, 1000)
			must(ws.NetConn().Write(first))
			got = got[:must(ws.NetConn().Read(got))]
			if bytes.Count(got, aResponse) != 2 {
				l.Errorf("the first read has %q", got)
			}
			must(ws.NetConn().Write(aRequest))
			l.expect(ws, aResponse)
		}
	})
}
