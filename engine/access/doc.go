// Package access handles authentication and authorization. A caller authenticates with an API key, with a token that
// a shop has signed for one of its buyers, or with a person's session.
//
//	role          what each role may do
//	key           a key and its secrets
//	keys          creates, lists and revokes keys
//	recognise     authenticates a caller by a key or a token
//	session       a session and its secret
//	sessions      starts, lists and revokes sessions and one-time links
//	staff         the list of people who sign in by mail
//	staff_links   sends them their links
//	identity      an authenticated caller
//	token         the tokens of buyers
//	token_fast    verifies the usual tokens without the JWT library
//	guests        the tokens that the cluster signs itself
//	ring          the keys in memory, which are read for each call
//	keyless       calls without a key, while a shop migrates to keys
//	event_secret  secrets that all nodes share
//	audit         the audit log of operators' actions
//	audit_list    reads the audit log
//	notes         audit entries that carry data, such as the closing of a till
//
// [engine.Engine.Access] holds an engine's keys. Package transport consults it for each request.
//
// [engine.Engine.Access]: https://pkg.go.dev/github.com/usherhq/usher/engine#Engine.Access
package access
