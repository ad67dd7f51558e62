#!/bin/sh
# Fails if the tag exists and names another commit than the one that is checked out. Its release would get the wrong
# files, because `gh release create --target` affects only a new tag.
set -eu
tag=$1
if ! git check-ref-format "refs/tags/$tag"; then
  echo "::error::'$tag' is not a valid tag. Use a name such as v1.2.3."
  exit 1
fi
# An annotated tag has a second line, which names its commit.
refs=$(git ls-remote origin "refs/tags/$tag" "refs/tags/$tag^{}")
tagged=$(echo "$refs" | tail -n 1 | cut -f 1)
built=$(git rev-parse HEAD)
if [ -n "$tagged" ] && [ "$tagged" != "$built" ]; then
  echo "::error::The tag $tag names $tagged, but this run builds $built. Choose a new tag, or run the workflow from that tag."
  exit 1
fi
