package transform_test

import (
	"fmt"

	"millrace/transform"
	"millrace/wire"
)

// Chain strips fields without decoding, and preserves all other bytes.
func ExampleChain() {
	pod, err := wire.Scan(wire.JSON, []byte(`{"metadata":{"name":"web","uid":"u1","managedFields":[{"manager":"kubectl"}]},`+
		`"spec":{"nodeName":"n1","tolerations":[]},"status":{"phase":"Running"}}`))
	if err != nil {
		panic(err)
	}
	cut := transform.Chain(transform.Default(), transform.Cut(wire.Path{"spec", "tolerations"}))
	smaller, err := cut(pod)
	if err != nil {
		panic(err)
	}
	fmt.Printf("%s\nUID: %s\n", smaller.Bytes(), smaller.UID())
	again, _ := cut(smaller)
	fmt.Println("again:", len(again.Bytes()) == len(smaller.Bytes()))
	// Output:
	// {"metadata":{"name":"web","uid":"u1"},"spec":{"nodeName":"n1"},"status":{"phase":"Running"}}
	// UID: u1
	// again: true
}
