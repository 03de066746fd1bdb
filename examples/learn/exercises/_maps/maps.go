// Package maps replaces the standard package in the learner's files while the checks run. Only Clone differs: the race
// detector cannot see that the standard Clone reads its argument, so it would miss a Clone without a lock.
package maps

import (
	"iter"
	"maps"
)

func Clone[M ~map[K]V, K comparable, V any](m M) M {
	for range m { // a read that the race detector sees
		break
	}
	return maps.Clone(m)
}

func All[M ~map[K]V, K comparable, V any](m M) iter.Seq2[K, V]             { return maps.All(m) }
func Keys[M ~map[K]V, K comparable, V any](m M) iter.Seq[K]                { return maps.Keys(m) }
func Values[M ~map[K]V, K comparable, V any](m M) iter.Seq[V]              { return maps.Values(m) }
func Collect[K comparable, V any](seq iter.Seq2[K, V]) map[K]V             { return maps.Collect(seq) }
func Insert[M ~map[K]V, K comparable, V any](m M, seq iter.Seq2[K, V])     { maps.Insert(m, seq) }
func Copy[M1 ~map[K]V, M2 ~map[K]V, K comparable, V any](dst M1, src M2)   { maps.Copy(dst, src) }
func DeleteFunc[M ~map[K]V, K comparable, V any](m M, del func(K, V) bool) { maps.DeleteFunc(m, del) }
func Equal[M1, M2 ~map[K]V, K, V comparable](m1 M1, m2 M2) bool            { return maps.Equal(m1, m2) }

func EqualFunc[M1 ~map[K]V1, M2 ~map[K]V2, K comparable, V1, V2 any](m1 M1, m2 M2, eq func(V1, V2) bool) bool {
	return maps.EqualFunc(m1, m2, eq)
}
