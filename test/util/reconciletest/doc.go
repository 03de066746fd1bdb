// Package reconciletest runs test scripts ("transcripts") against a reconciler, with its real API client and an in-memory API server.
// Package transcript describes the script format. This page lists the commands that all scripts can use. The file commands_test.go
// in a reconciler's package lists the extra commands for that reconciler.
//
// KIND is a kind in lower case, such as taskrun. Every object is in the namespace "default".
//
// In the commands apply, patch and get, an unknown field is an error, and so is a value of the wrong type.
// To skip these checks, end the command with the word "unchecked".
//
// # Acting as a user or another controller
//
//	apply                 Creates the objects in the input: YAML documents, separated by "---". They need no apiVersion.
//	patch KIND NAME...    Merges the YAML in the input into the objects. null removes a field.
//	delete KIND NAME...   Removes the objects at once.
//	advance DURATION      Moves the clock, which starts at 2000-01-01T00:00:00Z.
//
// # Reconciling
//
//	reconcile [NAME] [once] [show=(TOPIC,...)]
//
// This reconciles every run, or the named one, until the reconciler has nothing new to do. With "once", it reconciles
// once and prints when the reconciler wants to be called again. The output lists failed requests and writes to objects other
// than the run. It also shows each run's new condition, with the message if the run has completed. The option show=requests adds
// all other requests, and show=events adds Kubernetes Events.
//
// # Looking at objects
//
//	get KIND [NAME...] [.PATH...]
//
// This prints fields of the named objects, or of all objects of the kind. Without a path, it prints their conditions.
// In a path, [0] selects an item by position, [build] the item with that name, [*] all items, and [example.dev/key] a key
// that contains dots. A path can continue into a string that holds JSON, as many annotations do.
//
// # Injecting faults
//
//	fail next|every VERB KIND [NAME] error=ERROR [skip=N]
//	                      Fails the next or every matching request, after letting N of them pass. Write VERB KIND NAME as
//	                      "reconcile show=requests" prints it. The input, if any, is the error's message.
//	fail none             Stops failing requests.
//	restart               Replaces the reconciler, which loses its memory. The caches stay as they are.
//	compact               Drops the API server's history, so that no watch can replay it.
//	cache pause           Holds back watch events, so that the caches become stale.
//	cache forget KIND NAME
//	                      Pauses the caches, and removes an object from them as if they had never seen it.
//	cache resume          Lets the caches catch up.
//	cache distrust        Tells the reconciler that its caches may be stale, as happens after a write whose outcome is unknown.
//
// ERROR is one of already-exists, bad-request, conflict, forbidden, internal, invalid, overloaded, quota, unauthorized,
// lost-request, lost-response (the server executes the request) and garbled (the response cannot be decoded).
package reconciletest
