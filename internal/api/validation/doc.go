// Package validation checks Tekton objects beyond what the CRD schemas can express. The
// webhook calls it, and the reconcilers call it again because objects can bypass admission.
//
// Guarantees:
//
//  1. It rejects the same objects and fields as Tekton. Input that Tekton accepts but
//     that cannot work causes a warning. Millrace's own labels and annotations must be valid too.
//  2. Each error has an exact field path, and states the problem and the fix. Callers act on its finding.Facts, never on its text.
//  3. Validation is pure, does not modify the object, and never panics on decoded input.
//  4. Time is linear in the object's size, and the number of errors is capped.
//  5. Defaulting never makes a valid object invalid.
package validation
