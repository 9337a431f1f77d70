// Package admin has the commands that call the operations listener: usher audit, cluster, doctor, hooks, key and payments.
package admin
