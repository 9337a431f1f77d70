// Package disaster tests the continuous backup with real processes and a real S3-compatible server: SeaweedFS, on loopback. The
// tests need the tag slow, and weed and age-keygen in the PATH. `.ci/run disaster` installs them.
package disaster
