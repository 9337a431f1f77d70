package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net/http"
	"net/http/cookiejar"
	"strings"
	"sync/atomic"
	"time"
)

// A visit has this many requests, about a second apart. The visitor then goes idle.
const (
	visitRequests     = 10
	visitorsPerSecond = 20 * capacity / visitRequests
	visitors          = visitorsPerSecond * int(duration/time.Second)
)

type crowd struct {
	gate      string
	transport *http.Transport
	line      chan *visitor
	failures  atomic.Int64
}

type visitor struct {
	client  *http.Client
	address string // for X-Forwarded-For, so that each visitor has a network of their own
	ticket  string
	event   string
	token   string // a guest's token, with which the queue page reads the position
}

func newCrowd(gate string) *crowd {
	return &crowd{gate: gate, transport: &http.Transport{MaxIdleConnsPerHost: 500}, line: make(chan *visitor, visitors)}
}

func (c *crowd) newVisitor(n int) *visitor {
	v := &visitor{address: fmt.Sprintf("198.18.%d.%d", n/256, n%256)}
	jar, _ := cookiejar.New(nil) // it cannot fail without options
	v.client = &http.Client{Transport: c.transport, Jar: jar, Timeout: time.Minute}

	// A redirect to the queue page carries the ticket in its fragment.
	v.client.CheckRedirect = func(next *http.Request, via []*http.Request) error {
		v.ticket = strings.TrimPrefix(next.URL.Fragment, "ticket=")
		v.event = next.URL.Query().Get("event")
		if v.ticket != "" || len(via) > 5 {
			return http.ErrUseLastResponse
		}
		return nil
	}
	return v
}

func (c *crowd) send(ctx context.Context, v *visitor, method, path, body string, result any) error {
	request, err := http.NewRequestWithContext(ctx, method, c.gate+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Accept", "text/html, */*")
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("X-Forwarded-For", v.address)
	if v.token != "" {
		request.Header.Set("Authorization", "Bearer "+v.token)
	}
	response, err := v.client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	switch {
	case response.StatusCode >= 400:
		return fmt.Errorf("%s %s: %s: %.200s", method, path, response.Status, text)
	case err != nil || result == nil:
		return err
	}
	return json.Unmarshal(text, result)
}

func (c *crowd) fail(ctx context.Context, err error) {
	if ctx.Err() == nil && c.failures.Add(1) == 1 {
		log.Print(err)
	}
}

func (c *crowd) awaitGate(ctx context.Context) (err error) {
	for range 100 {
		if err = c.send(ctx, c.newVisitor(0), "GET", "/", "", nil); err == nil {
			break
		}
		time.Sleep(200 * time.Millisecond)
	}
	return err
}

func (c *crowd) arrive(ctx context.Context) {
	start := time.Now()
	for n := 1; n <= visitors && ctx.Err() == nil; n++ {
		time.Sleep(time.Until(start.Add(time.Duration(n) * time.Second / visitorsPerSecond)))
		go c.visit(ctx, c.newVisitor(n))
	}
}

func (c *crowd) visit(ctx context.Context, v *visitor) {
	for range visitRequests {
		if err := c.send(ctx, v, "GET", "/", "", nil); err != nil {
			c.fail(ctx, err)
			return
		}
		if v.ticket != "" {
			c.line <- v
			return
		}
		time.Sleep(time.Second/2 + rand.N(time.Second))
	}
}

// followLine stands in for the queue page. To save CPU time, only the visitors near the front poll their positions.
func (c *crowd) followLine(ctx context.Context) {
	polling := make(chan struct{}, 100)
	for v := range c.line {
		polling <- struct{}{}
		go func() {
			err := c.awaitTurn(ctx, v)
			<-polling
			if err != nil {
				c.fail(ctx, err)
				return
			}
			c.visit(ctx, v)
		}()
	}
}

func (c *crowd) awaitTurn(ctx context.Context, v *visitor) error {
	const api = "/.usher/queue/v1"
	var guest struct{ Token string }
	if err := c.send(ctx, v, "POST", api+"/guests", fmt.Sprintf(`{"event_id":%q}`, v.event), &guest); err != nil {
		return err
	}
	v.token = guest.Token
	for {
		var position struct{ State string }
		if err := c.send(ctx, v, "GET", api+"/queue/"+v.ticket, "", &position); err != nil || position.State != "waiting" {
			return err
		}
		time.Sleep(time.Second)
	}
}
