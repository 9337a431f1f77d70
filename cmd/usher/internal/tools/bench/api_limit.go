package bench

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"strconv"
	"time"
)

// responseBytes is about as long as the body of a claim's response.
const responseBytes = 300

// httpLimit returns how many requests a second the same clients make of net/http alone: of a handler that reads a claim,
// does nothing, and sends a response of the same size.
func (l *apiLoad) httpLimit(ctx context.Context, d time.Duration, clients int) (float64, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return 0, err
	}
	response := bytes.Repeat([]byte{' '}, responseBytes)
	server := &http.Server{ReadHeaderTimeout: CallTimeout, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // after an error the client gets no response, and reports it
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Content-Length", strconv.Itoa(len(response)))
		w.WriteHeader(http.StatusCreated)
		_, _ = w.Write(response)
	})}
	served := make(chan error, 1)
	go func() { served <- server.Serve(listener) }()
	alone := &apiLoad{stage: l.stage, address: listener.Addr().String(), dry: true}
	speed, _ := alone.run(ctx, d, clients, httpCaller{}) // only admitting can fail
	err = errors.Join(alone.Err(), server.Close())
	<-served
	return speed.ClaimsPerSecond, err
}
