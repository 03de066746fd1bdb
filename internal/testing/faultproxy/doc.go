// Package faultproxy injects faults between a process and a real API server.
//
//	process ──TLS, HTTP/2──▶ listener ─▶ serve ─▶ ReverseProxy ──TLS, HTTP/2──▶ API server
//	   ▲                                  │ │
//	   └──────────── signal ──────────────┘ └──▶ Exchange: a request and its outcome
//
// A [Fault] selects requests or watch events and says how they fail. It uses the fault types of the simulated API
// server, so [Faults] can replay a simulation plan against a real server.
//
// # Guarantees
//
//  1. Traffic that no fault selects passes unchanged and unbuffered. Watches are requested
//     uncompressed, because the proxy parses them.
//  2. A fault affects only the requests that its [Selector] matches, within its bounds.
//  3. A request that is rejected or lost before the server acts never reaches the server. If only
//     the response is lost, the server has applied the request.
//  4. A process that is killed at a write receives nothing more.
//  5. A watch ends as planned: cleanly, within an event, with a reset, with 410, or never.
//  6. An event can be duplicated, delayed past the next or dropped. Other events keep their order.
//  7. Connections can be refused, reset or left half-open, and recover at the same address.
//  8. Every exchange is recorded on arrival, with the server's status even if the client missed it.
//
// [Proxy.Run] serves until its context ends and waits for its handlers. Each watch has a goroutine
// that reads ahead, and closing the watch waits for it.
package faultproxy
