package bench

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net/http/httputil"
	"slices"
	"strconv"
)

// Response is a minimal HTTP/1.1 response parser for load generators. With net/http they would use more CPU than the servers.
type Response struct {
	Status int
	Body   []byte // valid until the next Read
	Last   bool   // the server closes the connection
}

func (r *Response) Read(in *bufio.Reader) error {
	line, err := in.ReadSlice('\n')
	if err != nil {
		return err
	}
	if len(line) < 12 || !bytes.HasPrefix(line, []byte("HTTP/1.")) {
		return fmt.Errorf("not an HTTP response: %.100q", line)
	}
	r.Status, _ = strconv.Atoi(string(line[9:12])) // an invalid status becomes 0, which callers reject

	// Only the spelling of headers that Usher's servers use is recognized.
	r.Last = false
	var length uint64
	var chunked bool
	for len(line) > len("\r\n") {
		line, err = in.ReadSlice('\n')
		if err != nil {
			return err
		}
		switch string(line) {
		case "Transfer-Encoding: chunked\r\n":
			chunked = true
		case "Connection: close\r\n":
			r.Last = true
		}
		if n, ok := bytes.CutPrefix(line, []byte("Content-Length: ")); ok {
			length, err = strconv.ParseUint(string(bytes.TrimSpace(n)), 10, 31)
			if err != nil {
				return err
			}
		}
	}

	if chunked {
		r.Body, err = io.ReadAll(httputil.NewChunkedReader(in))
		if err == nil {
			_, err = in.Discard(len("\r\n")) // there are no trailers
		}
		return err
	}
	r.Body = slices.Grow(r.Body[:0], int(length))[:length]
	_, err = io.ReadFull(in, r.Body)
	return err
}
