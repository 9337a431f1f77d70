package process

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/gorilla/websocket"
)

// Sockets sends API calls over one websocket to each server, which all clients share.
type Sockets struct {
	mu   sync.Mutex
	open map[string]*socket // by address of the API
}

type socket struct {
	ws *websocket.Conn

	mu      sync.Mutex               // also held while a frame is written
	last    uint64                   // the id of the last call
	waiting map[uint64]chan Response // by id; a break of the connection closes the channels, and sets the map to nil
}

// do makes a call. As with HTTP, an error from dialing (a net.OpError) means that the call was never sent. After any other error it may
// have had an effect.
func (s *Sockets) do(api API, w Request) (Response, error) {
	to, err := s.to(api)
	if err != nil {
		return Response{}, &net.OpError{Op: "dial", Net: "websocket", Err: err}
	}
	answer, err := to.send(w.call())
	if err != nil {
		return Response{}, err
	}
	select {
	case a, ok := <-answer:
		if !ok {
			return a, errors.New("the websocket broke before the response")
		}
		return a, nil
	case <-time.After(RequestTimeout):
		_ = to.ws.Close()
		return Response{}, fmt.Errorf("no response within %v", RequestTimeout)
	}
}

func (s *Sockets) to(api API) (*socket, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if c := s.open[api.Base]; c != nil && !c.broken() {
		return c, nil
	}
	ws, err := api.dial()
	if err != nil {
		return nil, err
	}
	c := &socket{ws: ws, waiting: map[uint64]chan Response{}}
	if s.open == nil {
		s.open = map[string]*socket{}
	}
	s.open[api.Base] = c
	go c.read() // ends with the connection
	return c, nil
}

func (a API) dial() (*websocket.Conn, error) {
	header := http.Header{}
	if a.Secret != "" {
		header.Set("Authorization", "Bearer "+a.Secret)
	}
	dialer := websocket.Dialer{HandshakeTimeout: 5 * time.Second}
	ws, _, err := dialer.Dial("ws"+strings.TrimPrefix(a.Base, "http")+"/v1/live", header)
	return ws, err
}

func (s *Sockets) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.open {
		_ = c.ws.Close()
	}
}

func (c *socket) broken() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.waiting == nil
}

func (c *socket) send(frame map[string]any) (<-chan Response, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.waiting == nil {
		return nil, errors.New("the websocket has just broken")
	}
	c.last++
	frame["id"] = c.last
	answer := make(chan Response, 1)
	c.waiting[c.last] = answer
	return answer, c.ws.WriteJSON(frame)
}

func (c *socket) read() {
	for {
		var a struct {
			ID     uint64
			Status int
			Body   json.RawMessage
		}
		if c.ws.ReadJSON(&a) != nil {
			break
		}
		c.mu.Lock()
		if answer := c.waiting[a.ID]; answer != nil {
			answer <- Response{Status: a.Status, Body: string(a.Body)}
			delete(c.waiting, a.ID)
		}
		c.mu.Unlock()
	}
	_ = c.ws.Close()
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, answer := range c.waiting {
		close(answer)
	}
	c.waiting = nil
}
