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
	// ngramSampleRate means that only one n-gram in eight is counted. N-grams are selected by their
	// hash, so a given n-gram is counted either in all samples or in none.
	ngramSampleRate = 8
)

// selectSamples returns the indexes of the samples that make the best dictionary, best first. It
// greedily picks the sample that adds the most common substrings (n-grams) per byte. Compared with
// evenly spaced samples, this makes compressed pods 20% smaller and TaskRuns 10% smaller.
func selectSamples(samples [][]byte, maxBytes int) []int {
	ngramIDs, samplesPerNgram := countNgrams(samples)
	var chosen []int
	for maxBytes > 0 {
		best, bestScore := -1, 0.0
		for i := range ngramIDs {
			if score := sharedNgramScore(ngramIDs[i], samplesPerNgram) / float64(len(samples[i])); score > bestScore {
				best, bestScore = i, score
			}
		}
		if best < 0 {
			return chosen
		}
		for _, g := range ngramIDs[best] {
			samplesPerNgram[g] = 0
		}
		chosen, maxBytes = append(chosen, best), maxBytes-len(samples[best])
	}
	return chosen
}

func sharedNgramScore(ngramIDs []int32, samplesPerNgram []int32) float64 {
	var score int64
	for _, g := range ngramIDs {
		if n := samplesPerNgram[g]; n > 1 {
			score += int64(n)
		}
	}
	return float64(score)
}

// countNgrams returns each sample's n-gram IDs, and how many samples contain each n-gram.
func countNgrams(samples [][]byte) (ngramIDs [][]int32, samplesPerNgram []int32) {
	idByHash := map[uint64]int32{}
	ngramIDs = make([][]int32, len(samples))
	var lastSample []int32 // for each n-gram, 1 + the index of the last sample that contained it
	for i, b := range samples {
		for ; len(b) >= ngramSize; b = b[1:] {
			hash := binary.LittleEndian.Uint64(b) * 0x9e3779b185ebca87
			if hash>>32%ngramSampleRate != 0 {
				continue
			}
			n, known := idByHash[hash]
			if !known {
				n = int32(len(samplesPerNgram))
				idByHash[hash] = n
				samplesPerNgram, lastSample = append(samplesPerNgram, 0), append(lastSample, 0)
			}
			if lastSample[n] != int32(i+1) {
				lastSample[n] = int32(i + 1)
				samplesPerNgram[n]++
				ngramIDs[i] = append(ngramIDs[i], n)
			}
		}
	}
	return ngramIDs, samplesPerNgram
}
