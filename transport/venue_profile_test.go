package transport

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"image"
	"image/jpeg"
	"image/png"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/venue"
)

const (
	hallProfile = "/v1/venues/hall"
	hallLogo    = hallProfile + "/logo"
	asPNG       = "Content-Type: image/png"
)

func blackPNG(width, height int) string {
	var file bytes.Buffer
	check(png.Encode(&file, image.NewGray(image.Rect(0, 0, width, height))))
	return file.String()
}

var smallLogo = blackPNG(8, 8)

func paddedLogo(size int) string { return smallLogo + strings.Repeat("\x00", size-len(smallLogo)) }

func (w *rightsWorld) newProfile() asked {
	return asked{path: hallProfile, body: fmt.Sprintf(`{"name":%q}`, w.holder)}
}

func (w *rightsWorld) newLogo() asked {
	return asked{path: hallLogo, body: smallLogo + w.holder, headers: []string{asPNG}}
}

func (w *rightsWorld) storedLogo() asked {
	must(boxoffice.Of(w.e).SetVenueLogo(w.Context(), "hall", []byte(smallLogo)))
	return asked{path: hallLogo}
}

func TestVenueProfile(t *testing.T) {
	h := newServer(t, allowOrigins("https://shop.example"), eventSpec(func(s *engine.EventSpec) { s.Unpublished = true }))
	shop := h.keyOf(access.Shop, "hall")
	other := h.keyOf(access.Shop, "arena")
	admin := h.keyOf(access.Admin)
	h.get("/v1/venues/nowhere").is(200).members("venue_id")
	empty := h.get(hallProfile).is(200).members("venue_id").header.Get("ETag")

	h.put(hallLogo, smallLogo, asPNG, shop).is(200)
	set := h.put(hallProfile, `{"name":" \u202aThe\u0301a\u0302tre\u00a0 <b>&\u202c","address":"1 Market Square \r\n\r\nLeeds\rLS1\u2028UK\n","contact_email":" Box@hall.example",
		"terms_url":" HTTPS://hall.example/?a=1&b=2","privacy_url":"http://hall.example/données","language":"de_AT"}`, shop, "If-Match: *").is(200)
	set.present("logo_sha256").fields(fields{
		"name": "Théâtre <b>&", "address": "1 Market Square\nLeeds\nLS1\nUK", "contact_email": "Box@hall.example", "terms_url": "HTTPS://hall.example/?a=1&b=2", "language": "de-AT",
	})
	h.put(hallProfile, `{"name":"Mine"}`, other).fails(403, "forbidden")
	h.put(hallProfile, `{"name":"Late"}`, shop, "If-Match: "+empty).fails(412, "precondition_failed")
	got := h.get(hallProfile, "If-None-Match: "+empty, "Origin: https://shop.example").sameAs(set)
	got.hasHeader("Access-Control-Allow-Origin", "https://shop.example").hasHeader("Cache-Control", "max-age=0, s-maxage=1")
	h.put(hallProfile, string(got.body), shop, "If-Match: "+got.header.Get("ETag")).sameAs(set)
	h.get(hallProfile, "If-None-Match: "+got.header.Get("ETag")).is(304)
	h.get(hallProfile, shop).hasHeader("Cache-Control", "no-cache, max-age=0")
	h.get(hallProfile + "?consistency=leader").sameAs(set)
	h.put(hallLogo, smallLogo, asPNG, shop).sameAs(set)

	h.put("/v1/venues/arena", `{"name":"Arena"}`, other).is(200)
	h.get("/v1/venues", admin).count("items", 2).fields(fields{"items.0.name": "Arena", "items.0.events": 0, "items.1.events": 1})
	h.get("/v1/venues", shop).count("items", 1).field("items.0.name", "Théâtre <b>&")
	h.put("/v1/venues/arena", `{"name":" ","contact_email":""}`, other).is(200).members("venue_id")
	h.get("/v1/venues", admin).count("items", 1)
}

func TestInvalidVenueProfile(t *testing.T) {
	h := newServer(t, noEvent)
	longURL := "https://a.example/" + strings.Repeat(`"`, 982)
	for field, values := range map[string][]string{
		"name": {"a\x00", "a\u202eb", strings.Repeat("é", 121)}, "address": {"a\x1b", strings.Repeat("a\n", 9), strings.Repeat("a", 501)},
		"contact_email": {"box", "Box <box@a.example>", "a@a.example,b@a.example", "a@a.example\r\nBcc: b@a.example", "mailto:a@a.example"},
		"terms_url":     {"javascript:alert(1)", "/terms", "//a.example", "www.a.example", "https://", "https://u:p@a.example", "https://a.example/a b", longURL + "a"},
		"privacy_url":   {"data:text/html,a"}, "language": {"German"}, "venue_id": {"arena"},
	} {
		for _, value := range values {
			h.put(hallProfile, string(must(json.Marshal(fields{field: value})))).invalid(field)
		}
	}
	h.get("/v1/venues/Town%20Hall").invalid("venue_id")
	h.get(hallProfile).members("venue_id")
	largest := venue.Profile{Name: strings.Repeat("🎭", 120), Address: strings.Repeat("🎭", 500), ContactEmail: strings.Repeat("&", 244) + "@a.example", TermsURL: longURL, PrivacyURL: longURL}
	h.put(hallProfile, string(must(json.Marshal(largest)))).is(200)
}

func TestVenueLogo(t *testing.T) {
	h := newServer(t, noEvent)
	h.get(hallLogo).fails(404, "not_found")
	largest := paddedLogo(60 << 10)
	sum := fmt.Sprintf("%x", sha256.Sum256([]byte(largest)))
	h.put(hallLogo, largest, "Content-Type: image/jpeg").is(200).field("logo_sha256", sum)
	for _, port := range []*testServer{h, h.mainPort(), h.apiPort()} {
		got := port.get(hallLogo+"?sha256="+sum, "Accept: image/webp,image/*,*/*;q=0.8", "Sec-Fetch-Site: cross-site").is(200).equals(largest)
		got.hasHeader("Content-Type", "image/png").hasHeader("X-Content-Type-Options", "nosniff").hasHeader("Cross-Origin-Resource-Policy", "cross-origin")
		got.hasHeader("Cache-Control", "public, max-age=31536000, immutable")
	}
	h.inBatch("GET", hallLogo, "").field("code", "http_only")
	for cause, file := range map[string]string{
		"SVG": `<?xml version="1.0"?><svg/>`, "WebP": "RIFF\x00\x00\x00\x00WEBPVP8 ", "HEIC": "\x00\x00\x00\x18ftypheic" + strings.Repeat("a", 2<<20), "PNG or JPEG": "<html>",
		"61 KiB": largest + "a", "2048": blackPNG(2049, 2048), "incomplete": smallLogo[:40], "empty": "",
	} {
		h.put(hallLogo, file, asPNG).invalid("logo").has(cause)
	}
	h.get(hallLogo, `If-None-Match: "`+sum+`"`).is(304)

	var photo bytes.Buffer
	check(jpeg.Encode(&photo, image.NewGray(image.Rect(0, 0, 8, 8)), nil))
	h.put(hallLogo, photo.String(), "Content-Type: application/octet-stream").is(200)
	h.get(hallLogo).is(200).equals(photo.String()).hasHeader("Content-Type", "image/jpeg").hasHeader("Cache-Control", "public, no-cache, max-age=0")
	h.get(hallLogo+"?sha256="+sum).fails(404, "not_found")
	h.delete(hallLogo).is(204)
	h.delete(hallLogo).is(204)
	h.get(hallLogo).fails(404, "not_found")
}

func TestGatewayCachesVenueProfiles(t *testing.T) {
	atEachDepth(t, func(n *keyedNode, g *testServer) {
		logo := paddedLogo(60 << 10)
		g.put(hallLogo, logo, asPNG, n.admin).is(200)
		g.put(hallProfile, `{"name":"Town Hall"}`, n.admin).is(200)
		before := g.callsUpstream()
		for range 10 {
			g.get(hallProfile).is(200).field("name", "Town Hall")
			g.get(hallLogo, "Accept: image/*,*/*;q=0.8").is(200).equals(logo).hasHeader("Content-Type", "image/png").hasHeader("Cross-Origin-Resource-Policy", "cross-origin")
		}
		if calls := g.callsUpstream() - before; calls != 2 {
			n.Errorf("%d calls went upstream, want 2", calls)
		}
	})
}

func TestExportsNameTheVenue(t *testing.T) {
	h := newServer(t)
	h.book("s0")
	h.put(hallProfile, `{"name":"Town <Hall>"}`).is(200)
	h.settled("/v1/bookings?event_id=" + testEventID + "&" + readableCSV).has(",Town <Hall>,")
	h.get(testEvent + "/tickets?format=html").has("<h1>Town &lt;Hall&gt;, ")
}
