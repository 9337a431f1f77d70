// Package directory is the state of group 0: charts and their drafts, the group of each event, quotas, credentials, the audit
// log, and the nodes with the groups in which they vote. It is pure: a command has the same result on every replica. Package
// machine writes its snapshots, as lists of commands.
//
// Begin reading at Directory.
package directory
