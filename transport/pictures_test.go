package transport

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/chart"
)

func TestPixelsOfPicturesAreLimited(t *testing.T) {
	asPNG := func(file []byte) string { return "data:image/png;base64," + base64.StdEncoding.EncodeToString(file) }
	png := func(width, height uint32) string {
		return asPNG(binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32([]byte("\x89PNG\r\n\x1a\n\x00\x00\x00\x0dIHDR"), width), height))
	}
	chartWith := func(urls ...string) string {
		c := hallChart(2)
		for _, url := range urls {
			c.Drawings = append(c.Drawings, chart.Drawing{Kind: chart.DrawImage, X: new(0.0), Y: new(0.0), Width: 9, Height: 9, URL: url})
		}
		return string(c.Encode())
	}
	h := newServer(t)
	largest := png(8000, 4000)
	h.put("/v1/charts/a", chartWith(largest)).is(201)
	for _, tooLarge := range []string{chartWith(png(8000, 4001)), chartWith(largest, png(1, 1)), chartWith(png(1<<32-1, 1<<32-1))} {
		h.put("/v1/charts/a", tooLarge).has("32 million pixels")
		must(chart.Decode([]byte(tooLarge))) // as for one that an earlier release has stored
	}

	save := func(url string, times int) reply {
		var pictures []string
		for i := range times {
			pictures = append(pictures, fmt.Sprintf(`"p%d":%q`, i, url))
		}
		return h.put(hallDraft, draftWith(`,"pictures":{`+strings.Join(pictures, ",")+`}`))
	}
	save(png(8000, 4001), 1).invalid("pictures.p0").has("32 million")
	save(strings.Replace(png(8000, 4001), "png", "webp", 1), 1).invalid("pictures.p0")
	save(asPNG([]byte("GIF89a\xff\xff\xff\xff")), 1).invalid("pictures.p0")
	save(largest, 9).invalid("pictures")
	save(largest, 8).is(200)
}
