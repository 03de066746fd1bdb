package compress

import (
	"encoding/binary"
	"slices"
)

// chooseContent is what a dictionary takes of some samples, the best last: what is near
// costs less to refer to.
func chooseContent(samples [][]byte) [][]byte {
	var chosen [][]byte
	remaining := MaxDictionarySize
	take := func(i int) {
		n := min(remaining, len(samples[i]))
		chosen, remaining = append(chosen, samples[i][:n]), remaining-n
		samples[i] = nil
	}
	for _, i := range selectSamples(samples, MaxDictionarySize) {
		take(i)
	}
	for i := range samples {
		take(i)
	}
	slices.Reverse(chosen)
	return chosen
}

const (
	// gramSize is the length of what two objects must have in common for it to
	// count: less than that does not pay for the reference to it.
	gramSize = 8
	// gramSampleRate is how many of an object's grams are looked at, one in so many,
	// the same in all objects. Those at hand are alike enough to be told by it.
	gramSampleRate = 8
)

// selectSamples chooses objects that have much in common with the others, and little
// with each other: again and again the one that has most of what is in several
// of them and in no chosen one, for its length. It returns their places in the
// order in which they were chosen; where nothing is left that two of them have,
// it ends.
//
// Against as many taken evenly from the smallest to the largest, packed pods are
// a fifth smaller, TaskRuns a tenth (of some thirty kinds of runs; where kinds
// are as many as samples, a few percent).
func selectSamples(samples [][]byte, size int) []int {
	grams, count := countGrams(samples)
	var chosen []int
	for size > 0 {
		best, bestScore := -1, 0.0
		for i := range grams {
			if score := sharedGramScore(grams[i], count) / float64(len(samples[i])); score > bestScore {
				best, bestScore = i, score
			}
		}
		if best < 0 {
			return chosen
		}
		for _, g := range grams[best] {
			count[g] = 0
		}
		chosen, size = append(chosen, best), size-len(samples[best])
	}
	return chosen
}

// sharedGramScore sums up in how many objects each of the grams is that more than one
// has.
func sharedGramScore(grams []int32, count []int32) float64 {
	var score int64
	for _, g := range grams {
		if n := count[g]; n > 1 {
			score += int64(n)
		}
	}
	return float64(score)
}

// countGrams numbers the grams of all samples, and counts in how many of them
// each is. Two grams of one hash are one: they are few.
func countGrams(samples [][]byte) (grams [][]int32, count []int32) {
	numbers := map[uint64]int32{}
	grams = make([][]int32, len(samples))
	var lastObject []int32 // object in which each was seen last, plus one
	for i, b := range samples {
		for ; len(b) >= gramSize; b = b[1:] {
			hash := binary.LittleEndian.Uint64(b) * 0x9e3779b185ebca87
			if hash>>32%gramSampleRate != 0 {
				continue
			}
			n, known := numbers[hash]
			if !known {
				n = int32(len(count))
				numbers[hash] = n
				count, lastObject = append(count, 0), append(lastObject, 0)
			}
			if lastObject[n] != int32(i+1) {
				lastObject[n] = int32(i + 1)
				count[n]++
				grams[i] = append(grams[i], n)
			}
		}
	}
	return grams, count
}
