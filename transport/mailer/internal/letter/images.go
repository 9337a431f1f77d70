package letter

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"html/template"
	"image/jpeg"
	"image/png"

	"github.com/usherhq/usher/transport/internal/qrcode"
)

// Sizes on the screen, in CSS pixels.
const (
	qrSide                      = 240
	maxLogoWidth, maxLogoHeight = 200, 56
)

type Image struct {
	ID, Name, Type string
	Data           []byte
	Width, Height  int // in CSS pixels; Outlook ignores max-width
}

func (i *Image) Source() template.URL { return template.URL("cid:" + i.ID) }

// embed derives an image's ID from its content, because mail clients cache images by ID, and would show an old ticket's code for
// a new ticket.
func (w *writer) embed(i *Image) *Image {
	sum := sha256.Sum256(i.Data)
	i.ID = fmt.Sprintf("%x@usher", sum[:12])
	w.images = append(w.images, i)
	return i
}

// qrCode returns an opaque image that includes the quiet zone, so that it scans in dark mode.
func (w *writer) qrCode(text string, number int) (*Image, error) {
	code, err := qrcode.New(text)
	if err != nil {
		return nil, err
	}
	const pixelsPerCSSPixel = 3
	return w.embed(&Image{Name: fmt.Sprintf("ticket-%d.png", number), Type: "image/png", Data: code.PNG(pixelsPerCSSPixel * qrSide), Width: qrSide, Height: qrSide}), nil
}

// logo returns nil if the venue has no logo that can be decoded.
func (w *writer) logo() *Image {
	i := &Image{Name: "logo.png", Type: "image/png", Data: w.msg.Logo.Data}
	decode := png.DecodeConfig
	if w.msg.Logo.Type == "image/jpeg" {
		i.Name = "logo.jpg"
		i.Type = "image/jpeg"
		decode = jpeg.DecodeConfig
	}
	size, err := decode(bytes.NewReader(i.Data))
	if err != nil {
		return nil
	}

	width, height := float64(size.Width), float64(size.Height)
	scale := min(1, maxLogoWidth/width, maxLogoHeight/height)
	i.Width, i.Height = max(1, int(width*scale+0.5)), max(1, int(height*scale+0.5))
	return w.embed(i)
}
