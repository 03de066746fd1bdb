#!/usr/bin/env bash
# gitea.sh DIR PORT runs an offline Gitea at http://10.99.0.1:PORT, in the node network of the devcluster in KUBECONFIG.
# DIR is an empty directory for its data. The users are "owner" and "stranger", both with the password "test-password".
# GITEA names the program, which the user nobody must be able to run. The default is conda-forge's, in .build/gitea.
set -euo pipefail
dir=$(realpath "$1") port=$2
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
if [ -z "${GITEA:-}" ]; then
  GITEA=$(realpath -m .build/gitea)/bin/gitea
  [ -x "$GITEA" ] || micromamba create --quiet --yes --prefix "${GITEA%/bin/gitea}" --override-channels --channel conda-forge gitea=1.25
fi
read -r node _ <"${KUBECONFIG%/*}/pid/node"

cd "$dir"
cat >app.ini <<INI
RUN_USER = nobody
[server]
HTTP_ADDR = 10.99.0.1
HTTP_PORT = $port
ROOT_URL = http://10.99.0.1:$port/
DISABLE_SSH = true
OFFLINE_MODE = true
[database]
DB_TYPE = sqlite3
SQLITE_JOURNAL_MODE = WAL
SQLITE_TIMEOUT = 60000
[security]
INSTALL_LOCK = true
[webhook]
ALLOWED_HOST_LIST = 10.244.0.0/16
DELIVER_TIMEOUT = 60
[cron.update_checker]
ENABLED = false
[actions]
ENABLED = false
[log]
LEVEL = Error
INI
chown nobody . app.ini
gitea=(nsenter --target "$node" --net setpriv --reuid nobody --regid nogroup --clear-groups
  env -i "PATH=$PATH" "HOME=$dir" USER=nobody "$GITEA" --work-path "$dir" --config "$dir/app.ini")
"${gitea[@]}" migrate
for user in owner stranger; do
  "${gitea[@]}" admin user create --username $user --email $user@example.com --password test-password --must-change-password=false
done
exec "${gitea[@]}" web
