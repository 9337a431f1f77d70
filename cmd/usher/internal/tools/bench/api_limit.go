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

// httpLimit measures the upper bound that net/http sets: the same clients' requests per second to a handler that does no work.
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

	baseline := &apiLoad{stage: l.stage, address: listener.Addr().String(), dry: true}
	speed, _ := baseline.run(ctx, d, clients, httpCaller{}) // run fails only in admitting buyers, and there are none
	err = errors.Join(baseline.Err(), server.Close())
	<-served
	return speed.ClaimsPerSecond, err
}
