package client

import (
	"crypto/hmac"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// ErrBadWebhook is wrapped by the errors for a message with an invalid or outdated signature.
var ErrBadWebhook = errors.New("usher: the webhook was rejected")

const tolerance = 5 * time.Minute

// VerifyWebhook returns the change in a webhook, provided that Usher signed the message within 5 minutes of now. The
// same change can be delivered more than once, with the same ID.
//
// secret is "whsec_…", as in the server's --hook-secret-file. If it has several lines, any of them may match. body must
// be the raw request body.
func VerifyWebhook(secret string, header http.Header, body []byte) (*Change, error) {
	keys, err := webhookKeys(secret)
	if err != nil {
		return nil, err
	}

	id, timestamp := header.Get("Webhook-Id"), header.Get("Webhook-Timestamp")
	seconds, err := strconv.ParseInt(timestamp, 10, 64)
	// Full stops separate the signed parts, so one in the id would let two messages share a signature.
	if err != nil || id == "" || strings.Contains(id, ".") {
		return nil, fmt.Errorf("%w: its id or its timestamp is missing or malformed", ErrBadWebhook)
	}
	if time.Since(time.Unix(seconds, 0)).Abs() > tolerance {
		return nil, fmt.Errorf("%w: its timestamp is more than 5 minutes from now", ErrBadWebhook)
	}

	// All signatures are compared, in constant time.
	good := false
	for _, key := range keys {
		want := "v1," + base64.StdEncoding.EncodeToString(sign(key, id+"."+timestamp+"."+string(body)))
		for given := range strings.FieldsSeq(strings.Join(header.Values("Webhook-Signature"), " ")) {
			good = hmac.Equal([]byte(given), []byte(want)) || good
		}
	}
	if !good {
		return nil, fmt.Errorf("%w: no signature matches the secret and the body", ErrBadWebhook)
	}
	var change Change
	if err := json.Unmarshal(body, &change); err != nil {
		return nil, fmt.Errorf("usher: the body of the webhook: %w", err)
	}
	change.ID = id
	return &change, nil
}

var errSecret = errors.New("usher: the webhook secret must be whsec_ followed by at least 24 bytes in base64")

func webhookKeys(secret string) (keys [][]byte, err error) {
	for line := range strings.FieldsSeq(strings.TrimPrefix(secret, "\uFEFF")) {
		text, ok := strings.CutPrefix(line, "whsec_")
		key, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(text, "="))
		if !ok || err != nil || len(key) < 24 {
			return nil, errSecret
		}
		keys = append(keys, key)
	}
	if keys == nil {
		return nil, errSecret
	}
	return keys, nil
}
