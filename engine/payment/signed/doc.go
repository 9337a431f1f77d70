// Package signed signs webhooks and verifies their signatures as Standard Webhooks
// (https://www.standardwebhooks.com, scheme v1) specifies: HMAC-SHA256 over
//
//	<webhook-id> "." <webhook-timestamp> "." <body, byte for byte>
//
// in three headers:
//
//	webhook-id         the message's id, the same each time it is sent
//	webhook-timestamp  when it was sent this time, in seconds since 1970
//	webhook-signature  "v1," and the base64 of the HMAC; several, separated by spaces,
//	                   while a secret is being rotated
//
// To rotate a secret, first let the receiver accept both the old and the new one. Then sign with the new one, and let
// the receiver drop the old one. A sender that does not know when its receivers switch signs with both for a while.
//
// An attacker who has seen a message can replay it within [Tolerance], so receivers must remember
// ids.
package signed
