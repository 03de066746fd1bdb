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
//  2. A fault affects only the requests that its [Selector] matches, from match number From to To.
//  3. A request that is rejected or lost before the server acts never reaches the server. If only
//     the response is lost, the server has applied the request.
//  4. A client that a fault kills during an API write receives no further data.
//  5. A watch ends as planned: cleanly, within an event, with a reset, with 410, or never.
//  6. An event can be duplicated, delayed past the next or dropped. Other events keep their order.
//  7. Connections can be refused, reset or left half-open, and recover at the same address.
//  8. Every request is recorded on arrival. The server's status code is recorded even if the client never receives the response.
//
// [Proxy.Run] serves until its context ends and waits for its handlers. Each watch has a goroutine
// that reads ahead, and closing the watch waits for it.
package faultproxy
