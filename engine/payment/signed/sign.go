package signed

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// The headers of a signed message.
const (
	HeaderID        = "Webhook-Id"
	HeaderTimestamp = "Webhook-Timestamp"
	HeaderSignature = "Webhook-Signature"
)

const version = "v1,"

// Sign returns the headers for sending a message at the time at, with one signature for each secret. id is 1 to 256
// printable ASCII characters without spaces and full stops, the same each time the message is sent. Without a secret
// there is no signature, and receivers reject the message.
func Sign(secrets []Secret, id string, at time.Time, body []byte) http.Header {
	timestamp := strconv.FormatInt(at.Unix(), 10)
	signatures := make([]string, 0, len(secrets))
	for _, s := range secrets {
		if !s.IsZero() {
			signatures = append(signatures, version+base64.StdEncoding.EncodeToString(signature(s, id, timestamp, body)))
		}
	}
	h := http.Header{}
	h.Set(HeaderID, id)
	h.Set(HeaderTimestamp, timestamp)
	h.Set(HeaderSignature, strings.Join(signatures, " "))
	return h
}

func signature(s Secret, id, timestamp string, body []byte) []byte {
	mac := hmac.New(sha256.New, *s.key)
	mac.Write([]byte(id + "." + timestamp + "."))
	mac.Write(body)
	return mac.Sum(nil)
}
