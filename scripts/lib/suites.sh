# suites.sh: what scripts/test can run, a function each. Sourced after report.sh. Each leaves its
# output in $log and counts what it ran; one that runs nothing fails.
# shellcheck shell=bash

unit_labels='^(base|schema|store|intent|rules|gossip|netcfg|vale|switch|guest|api|agent|kard|cli|lab|netmap|docs)$'

# The tracked files that match the patterns. With --quick only those that differ from the upstream branch
# (else from main), or if none does, those of the last commit.
checked_files() {
    local base
    if [ -z "$quick" ]; then
        git ls-files -- "$@"
        return
    fi
    base=$(git merge-base HEAD '@{upstream}' 2>/dev/null || git merge-base HEAD main 2>/dev/null) || base=HEAD
    ! git diff --quiet "$base" -- || base=$(git rev-parse -q --verify HEAD~) || base=HEAD
    git diff --name-only --diff-filter=d "$base" -- "$@"
}

# False, and a skip, in a tree that was unpacked from a tarball.
in_git_checkout() {
    [ -e .git ] || suite_skip "this is no git checkout, and git lists the files to check"
    [ -e .git ]
}

# Tests that say the same with the sanitizers and without run once: in a run with asan the dev build has
# only what is labelled plain, and the programs for the others.
build_dev() {
    if [ -n "$quick" ]; then
        build_preset dev quick
    elif suite_chosen asan; then
        build_preset dev plain
    else
        build_preset dev
    fi
}

fuzzers() { sed -n 's/^kar_fuzz(\([a-z_0-9]*\).*/\1_fuzz/p' tests/fuzz/CMakeLists.txt; }

# The largest builds, one for each line beside the other suites. Their suites find them done, and tell
# what fails in them.
# shellcheck disable=SC2046
build_ahead() { # the line's number
    case $1 in
    0) ! suite_chosen asan || scripts/build asan ;;
    1) ! suite_chosen fuzz || scripts/build fuzz $(fuzzers) ;;
    esac
}

# Noting the callers of each allocation takes up to half of a test's time. These tests do the same at
# every run, so one that failed shows the callers when it is run by hand.
ctest_asan_seeded() { # labels
    local failed=$suite_failed
    ASAN_OPTIONS=${ASAN_OPTIONS-malloc_context_size=2} KAR_SIM_PART=10 ctest_run asan "$jobs" -L "$1"
    [ "$failed" = "$suite_failed" ] ||
        note "to see who allocated and freed: KAR_SIM_PART=10 ctest --test-dir build/asan -V -R TEST"
}

# The rules of the house, and the proof that their checker sees a breach of each.
suite_tidy() {
    build_dev || return
    ctest_run dev "$jobs" -L '^tidy$' ${quick:+-E '^tidy_selftest$'}
}

# No setting makes versions 14 and 19 agree, for one on how the head of a `for` is continued.
suite_format() {
    local code=0 version
    in_git_checkout || return
    version=$(clang-format --version | sed -n 's/.*version \([0-9]*\).*/\1/p')
    if [ -n "$version" ] && [ "$version" != 14 ]; then
        suite_skip "the sources follow clang-format 14 (Debian 12), and version $version lays some lines out differently"
        return
    fi
    checked_files '*.c' '*.h' | xargs -r clang-format --dry-run -Werror >"$log" 2>&1 || code=$?
    suite_result $code "$log" "clang-format (clang-format -i FILE mends it)"
}

suite_unit() {
    build_dev || return
    local labels=(-L "$unit_labels")
    ! suite_chosen asan || labels+=(-L '^plain$')
    [ -z "$quick" ] || labels+=(-LE '^slow$')
    ctest_run dev "$jobs" "${labels[@]}"
}

# Thousands of lives want optimised code. gcc sees more at -O2, too: the package has the rest of kard and
# karctl compiled like that, warnings being errors.
suite_sim() {
    if [ -n "$quick" ]; then
        build_dev && ctest_run dev "$jobs" -L '^sim-quick$'
        return
    fi
    KAR_TESTS=ON build_preset release simulations || return
    ctest_run release "$jobs" -L "^sim${long:+(-long)?}\$"
    suite_chosen asan || return 0
    log=${log%.log}-asan.log
    build_preset asan simulations && sim_under_asan
}

# They only compute, so in a run with the suite sim it is that one which has them.
sim_under_asan() { ctest_asan_seeded "^sim${long:+(-long)?}\$"; }

# The ledger's model in spin: one slot, or with --long every setting and every broken variant.
suite_model() {
    local code=0
    if [ -n "$long" ]; then
        tests/model/run >"$log" 2>&1 || code=$?
    else
        KAR_MODEL_OPT=-O0 tests/model/run one unseated backup >"$log" 2>&1 || code=$?
    fi
    suite_result $code "$log" "tests/model/run"
}

# The ledger's simulation with many more seeds, and larger crowds (5 GiB of memory).
suite_simlong() {
    local code=0 run=build/release/tests/sim/ledger_run
    KAR_TESTS=ON build_preset release simulations || return
    { $run deaths 100000 && $run scenarios 200; } >"$log" 2>&1 || code=$?
    suite_result $code "$log" "ledger_run"
    code=0 run=build/release/tests/sim
    { $run/cluster_run --compacts --runs 1000 && $run/cluster_run --compacts --backups --runs 1000 &&
        $run/compaction_run scenarios 30 && $run/compaction_run many 100; } >>"$log" 2>&1 || code=$?
    suite_result $code "$log" "compaction"
    code=0 run=build/release/tests/sim/crowd
    { ${run}_spread 10000 100 && ${run}_load 2000; } >>"$log" 2>&1 || code=$?
    suite_result $code "$log" "crowd_spread and crowd_load"
    code=0
    { ${run}_members detect 1000 60 && ${run}_members restart 1000 500; } >>"$log" 2>&1 || code=$?
    suite_result $code "$log" "crowd_members"
}

# How many of the random cluster scripts run under the sanitizers.
asan_scripts() { if [ -n "$long" ]; then echo 20; else echo 8; fi; }

# Every suite under the sanitizers, which make it three times as slow: fewer of what is random or many. An
# instrumented karctl takes ten times as long to start, which the tests of kard do thousands of times.
suite_asan() {
    build_preset asan || return
    ctest_asan_seeded "$unit_labels"
    if ! suite_chosen sim; then
        log=$log_dir/asan-sim.log
        sim_under_asan
    fi
    namespaces_allowed || return
    build_preset dev karctl || return
    log=$log_dir/asan-netns.log
    KAR_KARCTL=$PWD/build/dev/cli/karctl KAR_SIM_PART=10 KAR_SIGKILL_ROUNDS=20 KAR_SCRIPTS=$(asan_scripts) \
        KAR_POINTS_OF=2 KAR_POINTS_FIRST=0 \
        ctest_run asan $((3 * jobs)) -L '^netns$'
}

# What has more than one thread: the store, whose commits have a worker, kard around it, and kard-vale.
# shellcheck disable=SC2046
suite_tsan() {
    local tests='store_(lmdb|queue|full|crash)_test|switch_(service|cores)_test'
    build_preset tsan kard karvale-ping switch_service_test switch_cores_test netns_vale_netdev_test $(printf 'store_%s_test ' lmdb queue full crash) || return
    build_preset dev karctl || return
    namespaces_allowed && tests="$tests|netns_(kard|vale|vale_netdev)_test"
    TSAN_OPTIONS="suppressions='$PWD/tests/tsan.supp'" KAR_KARCTL=$PWD/build/dev/cli/karctl \
        ctest_run tsan "$jobs" -R "^($tests)\$"
}

namespaces_allowed() {
    unshare --net true 2>/dev/null || unshare --map-root-user --map-auto --net true 2>/dev/null
}

# Random scripts and named points that asan takes are not taken again.
suite_netns() {
    local labels=(-L '^netns$') scripts=32 part=5 first=1 of=1
    [ -z "$long" ] || scripts=400 part=1
    [ -z "$quick" ] || labels=(-R '^netns_cluster_test$')
    if suite_chosen asan; then
        labels+=(-L '^plain$')
        first=$(($(asan_scripts) + 1)) of=2
        scripts=$((scripts - first + 1))
    fi
    if ! namespaces_allowed; then
        suite_skip "namespaces may not be made here: run as root, or install uidmap and give this user a range in /etc/subuid"
        return
    fi
    build_dev || return
    # They wait for each other's answers more than they compute.
    KAR_SCRIPTS=$scripts KAR_SCRIPTS_FIRST=$first KAR_POINTS_OF=$of KAR_POINTS_FIRST=1 KAR_SIM_PART=$part \
        ctest_run dev $((3 * jobs)) "${labels[@]}"
}

# Debian's kernel in QEMU: the machine itself, what this one's kernel lacks, power cuts, the package.
suite_vm() {
    build_dev || return
    ctest_run dev "$((jobs < 2 ? 2 : jobs))" -L '^vm$'
}

# The page: types, lint and style, its pure parts, and Chromium on real lab clusters.
suite_web() {
    if [ "${KAR_WEB:-ON}" = OFF ]; then
        suite_skip "KAR_WEB=OFF builds no page"
        return
    fi
    build_dev || return
    scripts/build-page --install
    local only=()
    if ! namespaces_allowed; then
        only=(-R '^web_(lint|unit|journey)$')
        suite_skip "namespaces may not be made here: of the browser tests only the journey runs, in a VM"
    fi
    KAR_SCREENSHOTS=$log_dir/screenshots ctest_run dev "$jobs" -L '^web$' "${only[@]}"
    note "screenshots: ${log_dir#"$PWD"/}/screenshots"
}

suite_soak() {
    build_preset dev || return
    ctest_run dev 1 -L '^soak$'
}

# The netns suites in the VM, all and whole, which takes an emulated machine ten minutes.
suite_vmlong() {
    build_preset dev || return
    ctest_run dev 2 -L '^vm-long$'
}

# Fuzz corpora as ordinary tests, under the sanitizers.
suite_corpus() {
    build_preset asan || return
    ctest_run asan "$jobs" -L '^corpus$'
}

# Each for its seconds by the clock, so never on what others leave; with --long a core each, else a
# sixth of one.
# shellcheck disable=SC2046
suite_fuzz() {
    local beside=$((jobs * 6))
    [ -z "$long" ] || beside=$jobs
    build_preset fuzz $(fuzzers) || return
    ctest_run fuzz "$beside" -L '^fuzz$'
}

# The static analyzer takes ten times as long as all other checks, so it is for --long.
suite_lint() {
    local code=0 checks=(--checks='-clang-analyzer-*')
    [ -z "$long" ] || checks=()
    in_git_checkout || return
    build_dev || return
    checked_files 'src/*.c' 'cli/*.c' | xargs -r -P "$jobs" -n 4 clang-tidy -p build/dev --quiet "${checks[@]}" >"$log" 2>"$log.err" || code=$?
    grep -v 'warnings\? generated' "$log.err" >>"$log"
    suite_result $code "$log" "clang-tidy"
    code=0
    { checked_files | xargs -r grep -lE '^#!.*(sh|bash)$'; checked_files '*.sh'; } | sort -u |
        xargs -r shellcheck -x -S warning >"$log" 2>&1 || code=$?
    suite_result $code "$log" "shellcheck"
}

# Rooms without input or output, whose unit tests reach nearly all of them; without the tests that go the
# same few ways thousands of times.
# shellcheck disable=SC2046
suite_coverage() {
    local code room rooms='schema store intent rules gossip' slow='store_(crash|damage)_test|gossip_replica_spread_test'
    build_preset coverage $(for room in $rooms; do
        basename -s .c -a tests/unit/$room/*_test.c | sed "s/^/${room}_/"
    done) || return
    find build/coverage -name '*.gcda' -delete
    ctest_run coverage "$jobs" -L "^(${rooms// /|})\$" -E "^($slow)\$"
    for room in $rooms; do
        code=0
        gcovr -j "$jobs" -r . --object-directory build/coverage -f "src/$room/" --fail-under-line 90 \
            --txt "$log_dir/coverage-$room.txt" build/coverage >"$log" 2>&1 || code=$?
        suite_result $code "$log" "gcovr src/$room"
        note "src/$room: $(sed -n 's/^TOTAL *\([0-9]*\) *\([0-9]*\) *\(.*\)/\3 of \1 lines covered/p' "$log_dir/coverage-$room.txt")"
    done
}

# That one of the suite vm alone.
suite_package() {
    build_preset dev || return
    ctest_run dev 1 -R '^package_test$'
}

# The README on clean Debian systems: both releases, or the one that KAR_DEBIAN names.
suite_clean() {
    local code release line
    for release in ${KAR_DEBIAN:-12 13}; do
        code=0 log=$log_dir/clean-$release.log
        scripts/clean-build-check "$release" >"$log" 2>&1 || code=$?
        suite_result $code "$log" "scripts/clean-build-check $release"
        while read -r line; do note "$line"; done < <(grep '^step [a-z]* on ' "$log")
    done
}
