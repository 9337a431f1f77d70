// Package client calls an Usher server from a shop's backend. It is a separate module and does not depend on the engine.
//
// [New] returns a [Client], which has a method for each API operation. Failed calls are retried when that is safe and could help,
// and then return an [*Error]. [BuyerToken] signs the token that a buyer's browser uses to call Usher, and [VerifyWebhook]
// verifies the webhooks that Usher sends to the shop. Package gate, in this module, puts a waiting room in front of a website.
//
// A client sends concurrent calls together in batches, and goes on to another server of its list when one fails. Neither needs a
// setting.
//
// An optional field is omitted when it has its zero value. Where the zero value is meaningful, the field is a pointer. In an
// update, such as [EventChange], null removes a setting, so those fields use package nullable.
//
// `.ci/run generate` generates api.gen.go and codec.gen.go from the OpenAPI description. Start reading at client.go, and follow a
// call through retry.go and combine.go.
package client
