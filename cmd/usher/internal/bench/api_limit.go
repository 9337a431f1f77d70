package bench

import (
	"bytes"
	"context"
	"io"
	"net"
	"net/http"
	"strconv"
	"time"
)

// answerBytes is about as long as the body that answers a claim.
const answerBytes = 300

// httpLimit returns how many requests a second the same clients make of net/http alone: of a handler that reads a claim,
// decides nothing, and answers as many bytes.
func (l *apiLoad) httpLimit(ctx context.Context, d time.Duration, clients int) (float64, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return 0, err
	}
	answer := bytes.Repeat([]byte{' '}, answerBytes)
	server := &http.Server{ReadHeaderTimeout: AnswerTime, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // after an error the client gets no answer, and reports it
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Content-Length", strconv.Itoa(len(answer)))
		w.WriteHeader(http.StatusCreated)
		_, _ = w.Write(answer)
	})}
	served := make(chan error, 1)
	go func() { served <- server.Serve(listener) }()
	free := *l.stage // with ledgers of its own, because nothing is sold here
	free.taken = make([]Ledger, len(free.events))
	for i := range free.taken {
		free.taken[i] = NewLedger(len(free.ids))
	}
	alone := &apiLoad{stage: &free, address: listener.Addr().String()}
	total := newAPITotal()
	alone.add(ctx, total, d, clients, httpCaller{})
	err = server.Close()
	<-served
	if first := alone.first.Load(); first != nil {
		err = *first
	}
	return total.speed().ClaimsPerSecond, err
}
