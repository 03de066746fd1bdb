// Package faultproxy breaks the TCP and TLS connections between a process and a real API server, and records the
// requests that pass. Faults in API responses and watch events belong to the simulation.
//
//	process ──TLS, HTTP/2──▶ Proxy ──TLS, HTTP/2──▶ API server
//
// # Guarantees
//
//  1. Requests and responses pass unchanged and unbuffered.
//  2. Connections can be refused, reset or left half-open, and recover at the same address.
//  3. The server certificate can be replaced while the proxy runs.
//  4. Every request is recorded on arrival. The server's status code is recorded even if the client never receives it.
package faultproxy
