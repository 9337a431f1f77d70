package publicid

// WebhookPrefix begins the id of a venue's webhook.
const WebhookPrefix = "wh_"

// Webhook returns the public id of a venue's webhook.
func Webhook(id [10]byte) string { return WebhookPrefix + Encoding.EncodeToString(id[:]) }
