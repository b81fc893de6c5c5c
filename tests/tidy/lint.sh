#!/usr/bin/env bash
# lint.sh format|shellcheck|flake8|mypy|ansible-lint|clang-tidy|analyzer [N/OF]: runs a linter on the tracked
# files, or on every OFth of them. With KAR_CHANGED_ONLY, on those that differ from the upstream branch (else
# from main), or if none does, on those of the last commit. mypy and ansible-lint check all of ansible/.
#
# A file that has passed is not checked again until it, what it includes, the tool or its settings change.
set -u -o pipefail
cd "$(dirname "$0")/../.." || exit 1
export KAR_BUILD=${KAR_BUILD:-$PWD/build/dev} cache=${KAR_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/kar}/lint
tool=$1 share=${2:-1/1}

skip() { echo "skipped $tool: needs $1" && exit 77; }

files() { # patterns
    local base
    if [ -z "${KAR_CHANGED_ONLY:-}" ]; then
        git ls-files -- "$@" | sed -n "${share/\//\~}p"
        return
    fi
    base=$(git merge-base HEAD '@{upstream}' 2>/dev/null || git merge-base HEAD main 2>/dev/null) || base=HEAD
    ! git diff --quiet "$base" -- || base=$(git rev-parse -q --verify HEAD~) || base=HEAD
    git diff --name-only --diff-filter=d "$base" -- "$@"
}

unless_passed() { # a hash of the inputs, command…
    local mark=$cache/${1%% *}
    [ -e "$mark" ] || { "${@:2}" && : >"$mark"; }
}

for_each() { # function; calls it with each line of the input, on all processors
    export checks settings
    xargs -r -d '\n' -n 1 -P "$(nproc)" bash -o pipefail -c "$(declare -f unless_passed "$1"); $1 \"\$1\"" lint
}

clang_tidy_one() { # "FILE COMPILER-COMMAND"
    local file=${1%% *} compile=${1#* } hash
    compile=${compile% -o *}
    compile=${compile/ -fzero-init-padding-bits=all/} # only GCC has it
    # Macros stay unexpanded and comments stay, since checks read both.
    hash=$({ echo "$settings $compile" && eval "$compile -E -fdirectives-only $file"; } | sed "s|$PWD||g" | sha256sum) &&
        eval 'unless_passed "$hash" clang-tidy --quiet "--checks=$checks" "$file" --' "${compile#* }"
}

clang_tidy() { # changes to the checks of .clang-tidy
    local list
    checks=$1 settings="$1 $(clang-tidy --version | grep version) $(sha256sum .clang-tidy)"
    list=$(files 'src/*.c' 'cli/*.c') || return
    # A BPF program has no compile command.
    gojq -r --arg list "$list" --arg root "$PWD/" 'INDEX(.file) as $all | $list | split("\n")[] | select(. != "")
        | "\(.) \($all[$root + .].command // "cc -Isrc")"' "$KAR_BUILD/compile_commands.json" |
        for_each clang_tidy_one 2>&1 | sed '/ warnings\? generated/d'
}

shellcheck_one() { unless_passed "$(cat - "$1" <<<"$settings" | sha256sum)" shellcheck -S warning "$1"; }

# Runs in a copy, since the linters write beside the sources, and Ansible finds modules by the folder's name.
in_collection() ( # command…
    work=$(mktemp -d) || exit
    trap 'rm -rf "$work"' EXIT
    mkdir -p "$work/ansible_collections/kar" && cp -r ansible "$work/ansible_collections/kar/net" &&
        cd "$work/ansible_collections/kar/net" &&
        LC_ALL=C.UTF-8 XDG_CACHE_HOME=$work/cache ANSIBLE_HOME=$work/home ANSIBLE_COLLECTIONS_PATH=$work "$@" </dev/null
)

collection() { # a linter and its arguments
    local hash
    hash=$({ echo "$*" && command -v "$1" && { dpkg-query -W "$1" ansible-core 2>/dev/null || date +%F; } &&
        git ls-files -z ansible | xargs -0 sha256sum; } | sha256sum) && unless_passed "$hash" in_collection "$@"
}

[ -e .git ] || skip git_history
mkdir -p "$cache" && find "$cache" -type f -mtime +30 -delete
case $tool in
format) # No setting makes versions 14 and 19 agree, for one on how the head of a `for` is continued.
    version=$(clang-format --version) || exit 1
    [[ $version = *"version 14."* ]] || skip debian_12
    files '*.c' '*.h' | xargs -r clang-format --dry-run -Werror || { echo "fix: clang-format -i FILE" && exit 1; }
    ;;
shellcheck)
    settings=$(shellcheck --version && cat .shellcheckrc) || exit 1
    { files | xargs -r grep -lE '^#!.*(sh|bash)$'; files '*.sh'; } | sort -u | for_each shellcheck_one
    ;;
flake8) files '*.py' | xargs -r flake8 --max-line-length 120 --extend-ignore E203 ;;
mypy) collection mypy --strict --ignore-missing-imports --explicit-package-bases plugins ;; # Ansible has no types
ansible-lint) collection ansible-lint --offline --strict --nocolor ;;
clang-tidy) clang_tidy '-clang-analyzer-*' ;;
analyzer) clang_tidy '' ;;
*) echo "usage: $0 format|shellcheck|flake8|mypy|ansible-lint|clang-tidy|analyzer [N/OF]" >&2 && exit 2 ;;
esac
