// Package cachetools tests the table of build tools in docs/use/caches.md. It runs the real tools against repositories on loopback.
// The tests need the build tag e2e; run them with make e2e WHAT=cache-tools.
package cachetools
