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

// This file makes the images of an e-mail: the tickets' QR codes and the venue's logo. They are attached to the message, and its HTML
// refers to them by ID.

// Sizes on the screen, in CSS pixels.
const (
	qrSide                      = 240
	maxLogoWidth, maxLogoHeight = 200, 56
)

// Image is an inline image.
type Image struct {
	ID, Name, Type string
	Data           []byte
	Width, Height  int // in CSS pixels; Outlook ignores max-width
}

// Source returns the image's URL within the message.
func (i *Image) Source() template.URL { return template.URL("cid:" + i.ID) }

// embed attaches an image to the message. Its ID is derived from its content, because mail programs cache images by ID, and would
// otherwise show an old ticket's code for a new ticket.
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

// logo attaches the venue's logo and returns it. It returns nil if the venue has no logo that can be decoded.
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

	// Shrink the displayed size to fit the limits, keeping the proportions, and round it to whole pixels.
	width, height := float64(size.Width), float64(size.Height)
	scale := min(1, maxLogoWidth/width, maxLogoHeight/height)
	i.Width, i.Height = max(1, int(width*scale+0.5)), max(1, int(height*scale+0.5))
	return w.embed(i)
}
