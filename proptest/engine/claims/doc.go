// Package claims compares real claims with a model, through every entry point: Hold, HoldMany, HoldAsync, HTTP, batches and
// websockets. Begin with model_test.go, then steps_test.go.
//
// Each step makes some claims at once, at random entry points and nodes. They are decided in no particular order, so the test
// looks for an order that explains all responses. After each step, the seat maps and the sessions of the waiting rooms must be
// the model's.
//
// USHER_PROPTEST_SALES is the number of sales, and USHER_PROPTEST_SEED the seed of the first. A seed repeats the steps, but not
// the order of simultaneous claims.
package claims
