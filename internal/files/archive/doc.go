// Package archive writes and extracts streams of files, as tar compressed with zstd. The packages uploads and layers use it.
// Each of them chooses the entries to write, and passes the entries that it reads to an [Extractor] with its own [Policy].
//
// # Guarantees
//
//  1. An Extractor changes nothing outside its directory, whatever the stream holds. It rejects a name that leads outside,
//     follows no symlink, and replaces an existing file instead of writing to it, because that file may be a hard link.
//  2. An Extractor creates only regular files, directories and symlinks.
//  3. [Write] does not complete a stream after an error. Reading a stream that is empty, truncated or corrupt fails, at the
//     latest in [Reader.Verify].
package archive
