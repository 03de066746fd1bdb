package controller

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/examples/learn/ch2"
	"millrace/examples/learn/ch3"
	"millrace/examples/learn/ch5"
)

// A Reflector lists and watches one resource.
//
// Deprecated: Use [ch2.Reflector].
type Reflector ch2.Reflector

// A Delta is the new state of an object, or its last known state if it was deleted.
//
// Deprecated: Use [ch2.Delta].
type Delta struct {
	Object  metav1.Object
	Deleted bool
}

// A DeltaFIFO queues keys in arrival order, each with its pending deltas.
//
// Deprecated: Use [ch3.DeltaFIFO].
type DeltaFIFO ch3.DeltaFIFO

// An Indexer is an informer's cache of objects.
//
// Deprecated: Use [ch2.Indexer].
type Indexer ch2.Indexer

// A WorkQueue holds each key at most once and gives it to one worker at a time.
//
// Deprecated: Use [ch5.Queue].
type WorkQueue ch5.Queue
