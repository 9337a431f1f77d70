package apicheck

import (
	"encoding/json"
	"net/http"
	"strings"
)

// Call checks a call of a batch or a websocket, and its response, as an HTTP exchange.
func (c *Checker) Call(sent, got []byte) (accepted bool, err error) {
	var response struct {
		Status  int
		Headers map[string]string
		Body    json.RawMessage
	}
	if err := json.Unmarshal(got, &response); err != nil {
		return false, err
	}
	accepted = response.Status < http.StatusBadRequest
	var call struct {
		Call    string
		Headers map[string]string
		Key     string `json:"idempotency_key"`
		Body    json.RawMessage
	}
	if err := json.Unmarshal(sent, &call); err != nil {
		return accepted, nil // an invalid call, which the response rejects
	}

	method, target, _ := strings.Cut(call.Call, " ")
	r, err := http.NewRequest(method, target, nil)
	if err != nil || target == "" {
		return accepted, nil
	}
	for name, value := range call.Headers {
		r.Header.Set(name, value)
	}
	if call.Key != "" {
		r.Header.Set("Idempotency-Key", call.Key)
	}

	header := http.Header{"Content-Type": {"application/json"}}
	if !accepted {
		header.Set("Content-Type", problemType)

		// No route describes the error http_only, so it is not checked further.
		var p struct{ Code string }
		if json.Unmarshal(response.Body, &p) == nil && p.Code == "http_only" {
			c.see("#/components/examples/http_only")
			return false, nil
		}
	}
	for name, value := range response.Headers {
		header.Set(name, value)
	}
	return accepted, c.Check(&Exchange{Request: r, Sent: call.Body, Status: response.Status, Header: header, Body: response.Body})
}

// batch checks each call of a batch. It removes the rejected calls from x.Sent, because their content need not match the
// description.
func (c *Checker) batch(x *Exchange) error {
	var sent struct {
		Calls []json.RawMessage `json:"calls"`
	}
	var got struct{ Answers []json.RawMessage }
	if err := json.Unmarshal(x.Sent, &sent); err != nil {
		return err
	}
	if err := json.Unmarshal(x.Body, &got); err != nil {
		return err
	}
	calls := sent.Calls
	sent.Calls = []json.RawMessage{}
	for i, response := range got.Answers {
		accepted, err := c.Call(calls[i], response)
		if err != nil {
			return err
		}
		if accepted {
			sent.Calls = append(sent.Calls, calls[i])
		}
	}
	var err error
	x.Sent, err = json.Marshal(sent)
	return err
}
