// Package partial describes the items that a list omits because they cannot be decoded.
package partial

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// A ListError holds the metadata of the omitted items, and the decoder's error for one of them.
type ListError struct {
	Omitted []metav1.PartialObjectMetadata
	Err     error
}

func (e *ListError) Error() string { return e.Err.Error() }

// Unwrap returns the decoder's error.
func (e *ListError) Unwrap() error { return e.Err }
