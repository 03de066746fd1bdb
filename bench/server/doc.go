// Package server is an API server for one resource. It encodes all responses in advance and runs in
// a child process, so the benchmark's CPU time belongs to the client alone.
//
// Millrace and client-go receive the same uncompressed bytes over loopback, with HTTP/2 and TLS or with plain
// HTTP/1.1. The child is the same program, so a program that uses this package calls [Main] first.
//
// # Guarantees
//
//  1. Streaming, paged and single-response lists return the same objects, in both formats.
//  2. [Server.Begin] sends the events to every open watch. The last has the version [Spec.Last].
//  3. [Server.Expire] ends every watch with 410 and changes no object.
//  4. In a [Replay], the events are those of [Spec.Schedule] instead, and each is flushed at its time.
package server
