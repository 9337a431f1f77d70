package continuous

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/klauspost/compress/s2"
)

const (
	compressed   = true
	uncompressed = false
)

// uploader writes objects. It reuses its memory, so each goroutine needs its own.
type uploader struct {
	*Shipper
	compressed, encoded []byte
}

// put uploads an object. header and payload may be nil. It returns an error only if ctx ends.
func (u *uploader) put(ctx context.Context, name string, header any, payload []byte, compress bool) (err error) {
	o := object{name: name, payload: payload}
	if header != nil {
		o.header, err = json.Marshal(header)
		if err != nil {
			return fmt.Errorf("usher: object %s: %w", name, err)
		}
	}

	if compress {
		u.compressed = s2.EncodeSnappy(slices.Grow(u.compressed[:0], s2.MaxEncodedLen(len(payload))), payload)
		o.flags = flagCompressed
		o.payload = u.compressed
	}
	if plain := o.payload; u.cfg.Encrypt != nil && len(payload) > 0 {
		o.flags |= flagEncrypted
		if err := u.location.do(ctx, "Encrypt", name, 0, func(context.Context) (err error) {
			o.payload, err = u.cfg.Encrypt(plain)
			return err
		}); err != nil {
			return err
		}
	}

	u.encoded = o.encode(u.encoded)
	if err := u.location.put(ctx, name, u.encoded); err != nil {
		return err
	}
	u.metrics.bytes.Add(float64(len(u.encoded)))
	return nil
}
