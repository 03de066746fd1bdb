// Package logcipher keeps a secret in a result out of the log through which an oversized termination message passes. The log gets the
// encrypted message, and the real termination message gets the key.
//
// The entrypoint has no room for package crypto. A key is used once, and the log needs no protection from changes, so the stream of
// math/rand/v2's ChaCha8 is enough. The runtime seeds that package's functions from the operating system.
package logcipher

import (
	"encoding/base64"
	"errors"
	"math/rand/v2"
)

// Encrypt returns text, encrypted with a new key. Both results are base64.
func Encrypt(text string) (encrypted, key string) {
	var seed [32]byte
	for i := range seed {
		seed[i] = byte(rand.Uint32())
	}
	return base64.StdEncoding.EncodeToString(xor([]byte(text), seed)), base64.StdEncoding.EncodeToString(seed[:])
}

// Decrypt takes the two results of Encrypt. It detects malformed input, but a wrong key only gives wrong text.
func Decrypt(encrypted, key string) (string, error) {
	data, dataErr := base64.StdEncoding.DecodeString(encrypted)
	seed, keyErr := base64.StdEncoding.DecodeString(key)
	if dataErr != nil || keyErr != nil || len(seed) != 32 {
		return "", errors.New("the message or its key is damaged")
	}
	return string(xor(data, [32]byte(seed))), nil
}

func xor(data []byte, seed [32]byte) []byte {
	stream := rand.NewChaCha8(seed)
	for i := range data {
		data[i] ^= byte(stream.Uint64())
	}
	return data
}
