#!/bin/bash
# load-image.sh LAYOUT [NAME] loads an image or multi-arch index from an OCI layout into the cluster's registry
# as NAME (default: localhost/millrace:dev), and prints its digest reference. A pod that uses NAME
# instead of the digest needs imagePullPolicy Always to get an image that is loaded later.
set -euo pipefail
source "$(dirname "$0")/lib.sh"
select_binaries

[ $# = 1 ] || [ $# = 2 ] || die "usage: load-image.sh LAYOUT [NAME]"
[ -d "$state" ] || die "there is no such cluster; run up.sh first"
lock "$state/images.lock"
"$bin/imgserver" load -images "$state/images" "$1" "${2:-localhost/millrace:dev}"
