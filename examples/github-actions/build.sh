#!/bin/sh
# Stands in for a build that keeps its downloads in /tmp/downloads.
mkdir -p /tmp/downloads
if [ -e /tmp/downloads/library ]; then
  echo "Found the library"
else
  echo "Downloading the library"
  echo "library 1.0" >/tmp/downloads/library
fi
echo "An app with $(cat /tmp/downloads/library)" >app.txt
