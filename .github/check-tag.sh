#!/bin/sh
# Usage: check-tag.sh TAG [--create]
# Fails unless the tag names the commit that is checked out, because its release would get the wrong files. With
# --create, a tag that does not exist yet is created first.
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
if [ -z "$tagged" ] && [ "${2:-}" = --create ]; then
  git push origin "$built:refs/tags/$tag"
elif [ -z "$tagged" ]; then
  echo "::error::The tag $tag no longer exists. Run the workflow again."
  exit 1
elif [ "$tagged" != "$built" ]; then
  echo "::error::The tag $tag names $tagged, but this run builds $built. Choose a new tag, delete this one, or run the workflow from that tag."
  exit 1
fi
