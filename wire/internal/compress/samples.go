package compress

import (
	"encoding/binary"
	"slices"
)

// chooseDictionaryContent returns the samples to put in the dictionary. The most useful come last,
// because zstd encodes a match near the end of the dictionary in fewer bits.
func chooseDictionaryContent(samples [][]byte) [][]byte {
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
	// ngramSize is the length of the substrings (n-grams) by which samples are compared. A shorter
	// match would save little.
	ngramSize = 8
	// ngramSampleRate limits the comparison to one n-gram in eight. The choice is by hash, so every
	// sample keeps the same n-grams.
	ngramSampleRate = 8
)

// selectSamples returns the indexes of the most useful samples, best first. Each round picks the
// sample with the most n-grams per byte that occur in other samples but in none picked so far.
// Compared with evenly spaced samples, this makes compressed pods 20% smaller and TaskRuns 10%.
func selectSamples(samples [][]byte, size int) []int {
	grams, count := countNgrams(samples)
	var chosen []int
	for size > 0 {
		best, bestScore := -1, 0.0
		for i := range grams {
			if score := sharedNgramScore(grams[i], count) / float64(len(samples[i])); score > bestScore {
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

func sharedNgramScore(grams []int32, count []int32) float64 {
	var score int64
	for _, g := range grams {
		if n := count[g]; n > 1 {
			score += int64(n)
		}
	}
	return float64(score)
}

// countNgrams returns each sample's n-gram IDs, and how many samples contain each n-gram.
func countNgrams(samples [][]byte) (grams [][]int32, count []int32) {
	idByHash := map[uint64]int32{}
	grams = make([][]int32, len(samples))
	var lastSample []int32 // for each n-gram, 1 + the index of the last sample that contained it
	for i, b := range samples {
		for ; len(b) >= ngramSize; b = b[1:] {
			hash := binary.LittleEndian.Uint64(b) * 0x9e3779b185ebca87
			if hash>>32%ngramSampleRate != 0 {
				continue
			}
			n, known := idByHash[hash]
			if !known {
				n = int32(len(count))
				idByHash[hash] = n
				count, lastSample = append(count, 0), append(lastSample, 0)
			}
			if lastSample[n] != int32(i+1) {
				lastSample[n] = int32(i + 1)
				count[n]++
				grams[i] = append(grams[i], n)
			}
		}
	}
	return grams, count
}
