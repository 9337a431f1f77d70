// Package webhooks tells shops about changes of bookings. A [Reader] reads the feed of those changes, the [Outbox] delivers
// it in order and with retries, and a [Sender] posts one message, signed as the Standard Webhooks specification requires.
// Start reading at outbox.go.
//
// A hook is a URL to which those messages are sent, so whoever configures one decides where a server sends requests. A host name could
// later be made to point to an internal address (DNS rebinding). So the address is checked at every connection, after the name was
// resolved: see [Hook.Private] and [Networks]. Redirects are not followed, and proxies from the environment are not used.
package webhooks
