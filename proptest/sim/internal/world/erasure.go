//go:build linux

package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/klauspost/compress/zstd"

	"github.com/usherhq/usher/engine"
)

func (b *buyer) email() string { return b.holder + "@buyers.example" }

func (b *buyer) erase() {
	erasure, _ := mustCall(b.holder+" is erased", func(ctx context.Context, e *engine.Engine) (engine.Erasure, error) {
		return e.Admin().Erase(ctx, engine.EraseRequest{Email: b.email(), IdempotencyKey: b.holder + "-erase"})
	})
	b.erasure = erasure.ErasureID
}

// checkErasures checks that no node's files contain an erased address. They must contain the other addresses, or the search would
// prove nothing.
func checkErasures() {
	for _, b := range buyers {
		if b.erasure == "" {
			continue
		}
		eventually("erasure", func() error {
			erasure := mustRead("the erasure of "+b.holder, func(ctx context.Context, e *engine.Engine) (engine.Erasure, error) {
				return e.Admin().Erasure(ctx, b.erasure)
			})
			if erasure.Status != engine.ErasureDone {
				return fmt.Errorf("the erasure of %s is not done: %+v", b.holder, erasure)
			}
			return nil
		})
	}
	for _, n := range members() {
		addresses := addressesIn(n.Disk.Dir)
		for _, b := range buyers {
			switch file, found := addresses[b.email()]; {
			case found && b.erasure != "":
				fail("erasure", "the erasure of %s is done, but %s has the address", b.holder, file)
			case b.erasure != "":
				count("erasure verified")
			case !found && b.booking.BookingID != "":
				fail("erasure", "no file of %s has the address of %s, who was not erased", n.Name, b.holder)
			}
		}
	}
}

func addressesIn(dir string) map[string]string {
	decoder, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1))
	must(err)
	defer decoder.Close()
	found := map[string]string{}
	for _, file := range filesBelow(dir) {
		data, err := os.ReadFile(file)
		must(err)
		if filepath.Base(file) == "state.bin" {
			data = decompressSnapshot(decoder, data)
		}
		for _, b := range buyers {
			if b.booking.BookingID != "" && bytes.Contains(data, []byte(b.email())) {
				found[b.email()] = file
			}
		}
	}
	return found
}

// decompressSnapshot returns a snapshot's content, followed by that of its compressed blocks of evicted events. It ignores
// errors, because a snapshot may be unfinished, and other data follows each block.
func decompressSnapshot(decoder *zstd.Decoder, file []byte) []byte {
	const magic = "\x28\xb5\x2f\xfd" // RFC 8878, section 3.1.1
	content, _ := decoder.DecodeAll(file, nil)
	all := bytes.Clone(content)
	for {
		start := bytes.Index(content, []byte(magic))
		if start < 0 {
			return all
		}
		block, _ := decoder.DecodeAll(content[start:], nil)
		all = append(all, block...)
		content = content[start+len(magic):]
	}
}
