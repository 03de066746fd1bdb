// Package publish tests the scripts of the GitHub Actions release workflow. It uses an OCI registry on localhost and a fake of GitHub's gh CLI.
// Run it with "make e2e WHAT=publish".
package publish
