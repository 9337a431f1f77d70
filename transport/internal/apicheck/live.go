package apicheck

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/usherhq/usher/transport/apidocs"
)

// Live checks the text frames of websockets against the AsyncAPI document.
type Live struct {
	*description
	fromClient, fromServer []string
}

func NewLive() (*Live, error) {
	d, err := newDescription("asyncapi.json", apidocs.AsyncAPI())
	if err != nil {
		return nil, err
	}
	l := &Live{description: d}

	for _, operation := range d.at("#/operations") {
		operation := operation.(map[string]any)
		to := &l.fromServer
		if operation["action"] == "receive" { // as the server sees it
			to = &l.fromClient
		}
		for _, message := range operation["messages"].([]any) {
			pointer, m := d.resolve(message.(map[string]any)["$ref"].(string))
			if m["contentType"] == nil { // only binary messages have a contentType of their own
				*to = append(*to, pointer)
			}
		}
	}
	return l, nil
}

// Socket checks the frames of one websocket.
type Socket struct {
	live *Live
	mu   sync.Mutex
	sent map[string][]byte // requests without a response, by id
}

func (l *Live) Open() *Socket { return &Socket{live: l, sent: map[string][]byte{}} }

// Sent notes a frame of the client. It is checked once the server accepts it.
func (s *Socket) Sent(frame []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if id := idOf(frame); id != "" {
		s.sent[id] = frame
	}
}

// Got checks a frame from the server, and the request that the frame accepts, if any.
func (s *Socket) Got(frame []byte) error {
	if err := s.live.checkOneOf(s.live.fromServer, frame); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	id := idOf(frame)
	request := s.sent[id]
	delete(s.sent, id)
	if request == nil || !isAcceptance(frame) {
		return nil
	}
	if err := s.live.checkOneOf(s.live.fromClient, request); err != nil {
		return fmt.Errorf("the request was accepted, but: %w", err)
	}
	return nil
}

func isAcceptance(frame []byte) bool {
	var response struct {
		Error  json.RawMessage
		Status int
	}
	if json.Unmarshal(frame, &response) != nil {
		return false
	}
	return response.Error == nil && response.Status < 400
}

func idOf(frame []byte) string {
	var f struct{ ID json.RawMessage }
	if json.Unmarshal(frame, &f) != nil {
		return ""
	}
	return string(f.ID)
}

func (l *Live) checkOneOf(messages []string, frame []byte) error {
	var members map[string]json.RawMessage
	if err := json.Unmarshal(frame, &members); err != nil {
		return err
	}
	err := fmt.Errorf("no message has the members %s", strings.Join(slices.Sorted(maps.Keys(members)), ", "))
	for _, message := range messages {
		_, payload := l.resolve(below(message, "payload"))
		required, _ := payload["required"].([]any)
		if slices.ContainsFunc(required, func(name any) bool { return members[name.(string)] == nil }) {
			continue
		}
		if err = l.validateText(below(message, "payload"), frame); err == nil {
			l.see(message)
			return nil
		}
	}
	return fmt.Errorf("%w\n%.1000s", err, frame)
}

func (l *Live) Unseen() []string {
	all := map[string]bool{}
	for _, message := range append(slices.Clone(l.fromClient), l.fromServer...) {
		all[message] = true
		l.members(below(message, "payload"), all)
	}
	return l.unseen(all)
}
