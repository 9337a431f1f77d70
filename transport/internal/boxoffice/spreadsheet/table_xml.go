package spreadsheet

import (
	"context"
	"encoding/xml"
	"io"
)

// A decoder reads the tokens of an XML file, until its context ends. It bounds their size and depth, which encoding/xml does not.
type decoder struct {
	ctx   context.Context
	from  io.Reader
	raw   *xml.Decoder
	bytes int // read for the current token, give or take a buffer
	depth int
}

func newDecoder(ctx context.Context, from io.Reader) *decoder {
	d := &decoder{ctx: ctx, from: from}
	d.raw = xml.NewDecoder(d)
	return d
}

func (d *decoder) Read(p []byte) (int, error) {
	if err := d.ctx.Err(); err != nil {
		return 0, err
	}
	if d.bytes > maxToken {
		return 0, exceeds(maxToken, "bytes in an XML tag or text")
	}
	n, err := d.from.Read(p)
	d.bytes += n
	return n, err
}

func (d *decoder) Token() (xml.Token, error) {
	d.bytes = 0
	token, err := d.raw.RawToken()
	switch token.(type) {
	case xml.StartElement:
		d.depth++
		if d.depth > maxDepth {
			return nil, exceeds(maxDepth, "levels of XML elements")
		}
	case xml.EndElement:
		d.depth = max(0, d.depth-1)
	}
	return token, err
}

func attribute(e xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}
