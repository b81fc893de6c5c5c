#!/usr/bin/env bash
# scripts/version in a checkout, in a tarball of git archive, and in a plain copy; and that the generated
# source is rewritten only when the version changes.
. "$(dirname "$0")/check.sh"
source=$(cd "$(dirname "$0")/.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export GIT_CONFIG_GLOBAL=/dev/null GIT_COMMITTER_DATE=2026-01-31T12:00:00Z
unset GIT_DIR GIT_INDEX_FILE GIT_WORK_TREE

(cd "$source" && cp --parents scripts/version cmake/kar_version.cmake .gitattributes "$work") && cd "$work" || exit 1
mkdir -p src/base
echo '#define KAR_RELEASE "1.2.3"' >src/base/version.h
# Written out: in a tarball, git archive has replaced the one of this tree.
echo '$Format:%H %ct$' >.commit
check "a plain copy" "$(scripts/version) $(scripts/version --debian)" "1.2.3 1.2.3"

git init -q && git add . && git -c user.name=test -c user.email=test@example.org commit -qm test || exit 1
commit=$(git rev-parse HEAD | cut -c1-7)
check "a checkout" "$(scripts/version)" "1.2.3+$commit"
check "for Debian" "$(scripts/version --debian)" "1.2.3+20260131.120000.$commit"

generate() { cmake -DOUT="$work/version.c" -P cmake/kar_version.cmake; }
generate && touch -d @1 version.c && generate
check "the same version leaves the source alone" "$(stat -c %Y version.c)" 1
echo >>src/base/version.h
generate
check_has "a changed file" "$(cat version.c)" "\"1.2.3+$commit.dirty\""

mkdir unpacked && git archive HEAD | tar -x -C unpacked
check "a tarball, unpacked inside that changed checkout" "$(unpacked/scripts/version)" "1.2.3+$commit"
check_end
