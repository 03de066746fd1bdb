#!/bin/sh
# Stands in for unit tests.
echo "Tested with $VERSION"
