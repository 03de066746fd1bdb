// Package cachetools tests the table in package buildtools. It runs the real tools through the entrypoint, against repositories on loopback.
// The tests need the build tag e2e, and root; run them with make e2e WHAT=cache-tools.
package cachetools
