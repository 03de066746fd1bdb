package trust

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rsa"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"strings"
)

// maxRSABits limits the size of a tenant's RSA key, to bound the CPU time of verification.
const maxRSABits = 16384

type publicKey struct {
	key           crypto.PublicKey
	hashAlgorithm crypto.Hash
}

// parseKey reads a PEM public key. Errors never quote data, which may come from a Secret.
func parseKey(data []byte, algorithm string) (publicKey, error) {
	hashes := map[string]crypto.Hash{"": crypto.SHA256, "sha224": crypto.SHA224, "sha256": crypto.SHA256, "sha384": crypto.SHA384, "sha512": crypto.SHA512}
	hash, ok := hashes[strings.ToLower(algorithm)]
	if !ok {
		return publicKey{}, fmt.Errorf("unknown hashAlgorithm %.40q: use sha224, sha256, sha384 or sha512", algorithm)
	}
	invalid := errors.New("invalid key: use an ECDSA, RSA or Ed25519 public key in PEM format")
	block, _ := pem.Decode(data)
	if block == nil {
		return publicKey{}, invalid
	}
	key, err := x509.ParsePKIXPublicKey(block.Bytes)
	if err != nil {
		if key, err = x509.ParsePKCS1PublicKey(block.Bytes); err != nil {
			return publicKey{}, invalid
		}
	}
	if key, ok := key.(*rsa.PublicKey); ok && key.N.BitLen() > maxRSABits {
		return publicKey{}, fmt.Errorf("the RSA key is too large: use at most %d bits", maxRSABits)
	}
	return publicKey{key, hash}, nil
}

// verifySignature reports whether signature is valid for message, in a format that Sigstore
// accepts.
func (k publicKey) verifySignature(message, signature []byte) bool {
	hash := k.hashAlgorithm.New()
	hash.Write(message)
	digest := hash.Sum(nil)
	switch key := k.key.(type) {
	case *ecdsa.PublicKey:
		r, s := signature[:len(signature)/2], signature[len(signature)/2:] // the IEEE P1363 format is r followed by s
		return ecdsa.VerifyASN1(key, digest, signature) || ecdsa.Verify(key, digest, new(big.Int).SetBytes(r), new(big.Int).SetBytes(s))
	case *rsa.PublicKey:
		return rsa.VerifyPKCS1v15(key, k.hashAlgorithm, digest, signature) == nil
	case ed25519.PublicKey:
		return ed25519.Verify(key, message, signature)
	default:
		return false
	}
}
