#!/usr/bin/env bash
# make site: builds the manual into .build/site with mdBook, and checks the result's links and anchors with lychee.
#   SOURCE=URL   the repository's web address, for links to source files (default: the site gets a copy of each linked file)
#   REF=NAME     the tag, branch or commit that those links show (default: HEAD)
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

mdbook=0.5.2 lychee=0.23.0
tools=$PWD/.build/mdbook-$mdbook-lychee-$lychee
PATH=$tools/bin:$PATH
if [ "$(mdbook --version 2>/dev/null) $(lychee --version 2>/dev/null)" != "mdbook v$mdbook lychee $lychee" ]; then
  client=$(type -P micromamba || type -P mamba || type -P conda) || {
    echo "the site needs mdbook $mdbook and lychee $lychee; install them, or install micromamba" >&2
    exit 1
  }
  "$client" create --quiet --yes --prefix "$tools" --override-channels --channel conda-forge "mdbook=$mdbook" "lychee=$lychee" >&2
  hash -r
fi

# .build/site is replaced only if the new site passes the check.
work=.build/book
rm -rf "$work"
mkdir -p "$work/src"
cp hack/site/{book.toml,site.css} "$work"
cp -R .build/schemas "$work/src"
if [ -n "${SOURCE:-}" ]; then export MDBOOK_OUTPUT__HTML__GIT_REPOSITORY_URL=$SOURCE; fi
go run ./hack/site -out "$work/src" -source "${SOURCE:+${SOURCE%/}/blob/${REF:-HEAD}}"

# mdBook only warns when it drops text that looks like an HTML tag, such as <name>.
warnings=$(MDBOOK_LOG=warn mdbook build "$work" 2>&1) && [ -z "$warnings" ] || { echo "$warnings" >&2; exit 1; }

# Without --root-dir, lychee also rejects links that start with a slash, which would break under a path prefix.
lychee --offline --no-progress --no-ignore --include-fragments --index-files index.html --extensions html "$work/book"

rm -rf .build/site
mv "$work/book" .build/site
echo "To read the site, open .build/site/index.html in a browser."
