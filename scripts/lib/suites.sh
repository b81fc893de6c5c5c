# suites.sh: builds and runs the suites of tests/suites. A long suite consists of parts, SUITE-N, which
# cmake/kar_tests.cmake derives; a default suite is one part. Sourced by scripts/test, after report.sh.
# shellcheck shell=bash

quick_suites=(tidy lint unit sim netns)
all_suites=() default_suites=()
declare -A run_of=() preset_of=() need_of=() contents_of=()
while read -r name run preset need contents; do
    all_suites+=("$name")
    [ "$run" != default ] || default_suites+=("$name")
    run_of[$name]=$run preset_of[$name]=$preset need_of[$name]=$need contents_of[$name]=$contents
done < <(grep '^[a-z]' tests/suites)

export KAR_TESTS=ON # also in the preset release
fresh_seed=${KAR_SEED:-$((SRANDOM % 1000000000))}
pool=""

is_long() { [ "${run_of[${1%-*}]}" = long ]; } # suite or part

# A part that has passed counts until the sources change.
sources_hash() {
    {
        echo "${KAR_WEB:-ON}"
        find . \( -path ./build -o -name .git -o -name .cache -o -name node_modules \) -prune -o -type f -print0 |
            LC_ALL=C sort -z | xargs -0 sha256sum
    } | sha256sum | cut -c 1-16
}

install_for() { # suites or parts
    local groups=(test)
    [ -n "$quick$list" ] || groups+=(vm package clean)
    [[ " $*" != *" web"* || -n $list || ${KAR_WEB:-ON} = OFF ]] || groups+=(web)
    scripts/install-deps "${groups[@]}"
}

# Appends to $parts.
parts_add() { # suite or part
    local suite=${1%-*} found=("${1%-*}") preset=${preset_of[${1%-*}]}
    local labels=$log_dir/$preset.labels
    [[ $suite != web* || ${KAR_WEB:-ON} != OFF ]] || { echo "KAR_WEB=OFF leaves out the suite $suite" && return; }
    if is_long "$suite"; then
        if [ ! -e "$labels" ]; then
            scripts/build "$preset" build.ninja >"$labels" 2>&1 || { cat "$labels" && return 1; }
            ctest --test-dir "build/$preset" --print-labels >"$labels" || return
        fi
        mapfile -t found < <(grep -owE "$suite-[0-9]+" "$labels" | sort -V)
    fi
    if [ "$1" = "$suite" ]; then
        parts+=("${found[@]:-$suite}")
    else
        [[ " ${found[*]} " = *" $1 "* ]] || usage_error "there is no part $1" "choose from: ${found[*]}"
        parts+=("$1")
    fi
}

parts_list() {
    local part suite state format='%-13s %-8s %-9s %-7s %s\n'
    # shellcheck disable=SC2059
    printf "$format" NAME RUN PRESET PASSED CONTENTS
    for part in "${parts[@]}"; do
        suite=${part%-*} state=-
        [ ! -e "$passed_dir/$part" ] || state=yes
        # shellcheck disable=SC2059
        printf "$format" "$part" "${run_of[$suite]}" "${preset_of[$suite]}" $state "${contents_of[$suite]}"
    done
}

namespaces_allowed() {
    unshare --net true 2>/dev/null || unshare --map-root-user --map-auto --net true 2>/dev/null
}

# The VMs that tests/vm/in_vm.sh has left up. They would not see the files of a later build.
pool_stop() {
    local id
    [ -n "$pool" ] || return 0
    for id in $(KAR_VM_RUN=$pool lab/vm list); do KAR_VM_RUN=$pool lab/vm kill --id "$id"; done
    rm -rf "$pool"
    pool=""
}

# The next three functions use the variables of part_run.

# An instrumented karctl takes ten times as long to start, and scripts start it thousands of times.
uses_plain_karctl() { [[ $preset = ?san && ${need_of[$suite]} = namespaces ]]; }

part_build() {
    local target=suite_$suite
    [ -z "$quick" ] || target=suite_quick
    ! uses_plain_karctl || scripts/build dev karctl || return
    scripts/build "$preset" "$target"
}

part_test() {
    local chosen=(--test-dir "build/$preset" -L "^$part\$") code=0
    local environment=("KAR_SCREENSHOTS=$PWD/$log_dir/screenshots" "TSAN_OPTIONS=suppressions='$PWD/tests/tsan.supp'")
    [ -z "$quick" ] || chosen+=(-L '^quick$') environment+=(KAR_CHANGED_ONLY=1)
    if is_long "$part"; then
        environment+=("KAR_SEED=$fresh_seed")
        printf '%-12s KAR_SEED=%s\n' "$part" "$fresh_seed"
    fi
    if uses_plain_karctl; then
        environment+=("KAR_KARCTL=$PWD/build/dev/cli/karctl")
    else # Allocation stacks take up to half of a test's time, and these tests fail alike when run again.
        environment+=("ASAN_OPTIONS=${ASAN_OPTIONS-malloc_context_size=2}")
    fi
    rm -f "build/$preset/Testing/Temporary/CTestCostData.txt" # the last run must not change the order
    pool=$(mktemp -d "${TMPDIR:-/tmp}/kar-pool.XXXXXX") || exit 1
    # A test's PROCESSORS are percent of a core.
    with_progress "$part" "$log_dir/$part.log" env "${environment[@]}" "KAR_VM_POOL=$pool" \
        ctest "${chosen[@]}" -j $((100 * $(nproc))) -V --no-tests=error || code=$?
    pool_stop
    results_write "$part" "$preset" $code
}

part_run() { # part
    local part=$1 suite=${1%-*} began=$SECONDS build_s=0
    local preset=${preset_of[$suite]} results=$log_dir/$part.results
    [ -z "$quick" ] || preset=dev
    [ -n "$quick" ] || rm -f "$passed_dir/$part"
    if [ "${need_of[$suite]}" = namespaces ] && ! namespaces_allowed; then
        printf 'skipped\t%s\tall tests\tnamespaces\n' "$part" >"$results"
        report_part "$part" 0 0
        return # not recorded as passed: a later run may have the right
    elif with_progress "$part" "$log_dir/$part.build.log" part_build; then
        build_s=$((SECONDS - began))
        part_test
    else
        build_s=$((SECONDS - began))
        printf 'test\tthe build of %s\tfailed\t0\t%s\n' "$preset" "$log_dir/$part.build.log" >"$results"
    fi
    report_part "$part" $((SECONDS - began - build_s)) $build_s || return
    [ -n "$quick" ] || { cp "$results" "$passed_dir/$part.new" && mv "$passed_dir/$part"{.new,}; }
}
