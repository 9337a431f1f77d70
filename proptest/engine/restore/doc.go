// Package restore tests continuous backups on real engines, with a store in memory.
//
// model_test.go restores to random moments, and compares with a model of the sale at each. faults_test.go tests stores that are down,
// slow, corrupt or shared. cluster_test.go restores from nodes that sell concurrently and fail over.
package restore
