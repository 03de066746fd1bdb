package compress

import (
	"encoding/binary"
	"slices"
)

// chooseContent returns the dictionary's samples, best last, because near matches cost less.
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
	// gramSize is the length of a gram: the shortest shared substring worth a back-reference.
	gramSize = 8
	// gramSampleRate selects one gram in eight by hash, so all samples select the same grams.
	gramSampleRate = 8
)

// selectSamples greedily picks the sample with the most shared, uncovered grams per byte, and
// returns the indexes in that order. Compared with evenly spaced samples, this makes compressed
// pods 20% smaller and TaskRuns 10% smaller.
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

func sharedGramScore(grams []int32, count []int32) float64 {
	var score int64
	for _, g := range grams {
		if n := count[g]; n > 1 {
			score += int64(n)
		}
	}
	return float64(score)
}

// countGrams returns each sample's gram IDs, and the number of samples that contain each gram.
func countGrams(samples [][]byte) (grams [][]int32, count []int32) {
	idByHash := map[uint64]int32{}
	grams = make([][]int32, len(samples))
	var lastSample []int32 // per gram, 1 + the index of the last sample that contained it
	for i, b := range samples {
		for ; len(b) >= gramSize; b = b[1:] {
			hash := binary.LittleEndian.Uint64(b) * 0x9e3779b185ebca87
			if hash>>32%gramSampleRate != 0 {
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
