# results.awk: splits the output of `ctest -V` into DIR/TEST.log, and prints these records:
#     test     NAME  passed|failed|skipped  SECONDS  LOG  PRESET
#     section  NAME  WHAT                                   it ran
#     skipped  NAME  WHAT  NEEDS
#     retry    NAME  TEXT
# CODE is the exit status of ctest.
BEGIN { OFS = "\t" }

/^ +Start +[0-9]+: / { names[$2 + 0] = $3 }

/^[0-9]+: / && ($1 + 0) in names {
    name = names[$1 + 0]
    sub(/^[0-9]+: /, "")
    print >(DIR "/" name ".log")
    sub(/^ +/, "")
    if (/^section /) {
        print "section", name, substr($0, 9)
    } else if (/^skipped .*: needs /) {
        at = index($0, ": needs ")
        print "skipped", name, substr($0, 9, at - 9), substr($0, at + 8)
        explained[name] = 1
    } else if (/^skipped[ :]/) {
        print "skipped", name, $0, ""
    } else if (/^\[  SKIPPED \]/) {
        skips[name] = 1
    } else if (/^retrying /) {
        print "retry", name, $0
    }
    next
}

/^ *[0-9]+\/[0-9]+ +Test +#[0-9]+: / {
    name = $4
    file = DIR "/" name ".log"
    state = / Passed / ? "passed" : /\*Skipped / ? "skipped" : "failed"
    failures += state == "failed"
    print >file
    close(file)
    print "test", name, state, $(NF - 1), file, PRESET
    if ((state == "skipped" || name in skips) && !(name in explained))
        print "skipped", name, "a case", ""
}

END {
    if (CODE != 0 && !failures)
        print "test", "ctest", "failed", 0, FILENAME
}
