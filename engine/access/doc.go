// Package access says who may do what. A caller proves who it is by a key, or by a token that a shop has signed for one of
// its buyers.
//
//	role          what each role may do
//	key           a key and its secrets
//	keys          makes, lists and revokes keys
//	recognise     authenticates a caller by a key or a token
//	identity      an authenticated caller
//	token         the tokens of buyers
//	token_fast    verifies the usual tokens without the JWT library
//	ring          the keys in memory, which are read for each call
//	keyless       calls without a key, while a shop moves over to keys
//	event_secret  secrets that all nodes share
//	audit         what operators did
//
// [engine.Engine.Access] has the keys of an engine. Package transport asks it about each request.
//
// [engine.Engine.Access]: https://pkg.go.dev/github.com/usherhq/usher/engine#Engine.Access
package access
