#!/bin/sh
# Stands in for tests that need a server and write a JUnit report.
if wget -q -O /dev/null "http://$SERVER/hosts"; then
  echo '<testsuite tests="1" failures="0"><testcase name="get"/></testsuite>' >junit.xml
else
  echo '<testsuite tests="1" failures="1"><testcase name="get"><failure message="the request failed"/></testcase></testsuite>' >junit.xml
  exit 1
fi
