package client_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"runtime"
	"testing"
	"time"

	"github.com/usherhq/usher/transport/client"
)

// canned gives every call the same response after a moment, so that a profile shows only the client.
type canned string

func (body canned) RoundTrip(r *http.Request) (*http.Response, error) {
	status := http.StatusCreated
	text := []byte(body)
	if r.URL.Path == "/v1/batch" {
		var sent bytes.Buffer
		sent.Grow(int(r.ContentLength) + bytes.MinRead)
		must(sent.ReadFrom(r.Body))
		calls := bytes.Count(sent.Bytes(), []byte(`"call":`))
		status = http.StatusOK
		text = append(make([]byte, 0, calls*(len(body)+200)), `{"answers":[`...)
		for id := range calls {
			text = fmt.Appendf(text, `{"id":%d,"status":201,"headers":{"X-Request-Id":"JX4QW7ZK2M5TRB3D.0"},"body":%s},`, id, string(body))
		}
		text = append(text[:len(text)-1], "]}"...)
	}
	time.Sleep(time.Millisecond)
	return &http.Response{StatusCode: status, ContentLength: int64(len(text)), Body: io.NopCloser(bytes.NewReader(text))}, nil
}

// BenchmarkCombined measures the client alone, with 512 callers and the real server's responses.
func BenchmarkCombined(b *testing.B) {
	ctx := context.Background()
	wanted := wish()
	wanted.SeatIDs = append(wanted.SeatIDs, wish().SeatIDs...)
	hold := must(usher.Reserve(ctx, wanted))
	cannedClient := func(path string) *client.Client {
		response := must(usher.Download(ctx, path))
		defer response.Body.Close()
		return must(client.New(client.Config{Server: server, Transport: canned(must(io.ReadAll(response.Body))), Combine: client.CombineAlways}))
	}
	claims := cannedClient("/v1/reservations/" + hold.HoldID)
	order := prepaid(hold.HoldID)
	booking, _, err := usher.Book(ctx, order)
	if err != nil {
		b.Fatal(err)
	}
	bookings := cannedClient("/v1/bookings/" + booking.BookingID)

	measure := func(name string, call func() error) {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			b.SetParallelism(max(1, 512/runtime.GOMAXPROCS(0)))
			b.RunParallel(func(pb *testing.PB) {
				for pb.Next() {
					must(0, call())
				}
			})
		})
	}
	measure("claim", func() error { return errOf(claims.Reserve(ctx, wanted)) })
	measure("booking", func() error {
		_, _, err := bookings.Book(ctx, order)
		return err
	})
}
