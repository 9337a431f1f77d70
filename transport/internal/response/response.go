// Package response encodes response bodies: JSON, QR codes, cached responses in a [Cache], and long ones as a [Stream].
//
// To see how a response is rendered only once per state of a resource, start with [Wanted].
package response

import (
	"bytes"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"math"
	"net/http"
	"strconv"
	"sync"
	"time"
)

const (
	TypeJSON   = "application/json"
	TypeNDJSON = "application/x-ndjson"
	TypeCSV    = "text/csv"
	TypeXLSX   = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
	TypeHTML   = "text/html"
	TypeSVG    = "image/svg+xml"
	TypePNG    = "image/png"
)

func Marshal(v any) ([]byte, error) {
	buffer := buffers.Get().(*bytes.Buffer)
	defer buffers.Put(buffer)
	buffer.Reset()
	if err := jsonv2.MarshalWrite(buffer, v, json.DefaultOptionsV1()); err != nil {
		return nil, err
	}
	buffer.WriteByte('\n') // readable in a terminal
	return bytes.Clone(buffer.Bytes()), nil
}

// buffers keep their size until they are collected. json.Marshal drops a large buffer after five small values, so among short responses
// each long one would grow a new buffer, and leave several times its size in garbage.
var buffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// JSON responds with v, and forbids caching unless Cache-Control is set already.
func JSON(w http.ResponseWriter, status int, v any) error {
	data, err := Marshal(v)
	if err != nil {
		return err
	}
	h := w.Header()
	if h.Get("Cache-Control") == "" {
		h.Set("Cache-Control", "no-store")
	}
	h.Set("Content-Type", "application/json")
	h.Set("Content-Length", strconv.Itoa(len(data)))
	w.WriteHeader(status)
	_, _ = w.Write(data)
	return nil
}

func Itoa(n uint64) string { return strconv.FormatUint(n, 10) }

// StaleHeader marks a response that may be stale. Its value is the number of seconds since this node last heard from a
// leader.
const StaleHeader = "Usher-Stale"

func WholeSeconds(d time.Duration) uint64 { return uint64(max(1, math.Round(d.Seconds()))) }
