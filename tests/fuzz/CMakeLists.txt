# Fuzzers of everything that reads bytes from outside.
#
# kar_fuzz(NAME ROOM…): NAME_fuzz.c, with its corpus in corpus/NAME.
#   preset fuzz   a libFuzzer binary NAME_fuzz, and a ctest fuzz_NAME (label fuzz) that runs it for
#                 $KAR_FUZZ_SECONDS (default 20); new inputs stay in the build tree, findings too
#   otherwise     the same source under replay.c, and a ctest corpus_NAME (label corpus) that feeds
#                 it the corpus and thousands of small mutations of it, always the same ones
function(kar_fuzz name)
    add_executable(${name}_fuzz ${name}_fuzz.c)
    target_link_libraries(${name}_fuzz PRIVATE ${ARGN})
    if(KAR_FUZZ)
        target_compile_options(${name}_fuzz PRIVATE -fsanitize=fuzzer)
        target_link_options(${name}_fuzz PRIVATE -fsanitize=fuzzer)
        add_test(NAME fuzz_${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run.sh
            $<TARGET_FILE:${name}_fuzz> ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name}
            ${CMAKE_CURRENT_BINARY_DIR}/${name})
        set_tests_properties(fuzz_${name} PROPERTIES LABELS fuzz TIMEOUT 1200)
    else()
        target_sources(${name}_fuzz PRIVATE replay.c)
        target_link_libraries(${name}_fuzz PRIVATE base)
        add_test(NAME corpus_${name}
            COMMAND ${name}_fuzz ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name})
        set_tests_properties(corpus_${name} PROPERTIES LABELS corpus TIMEOUT 300)
    endif()
endfunction()

kar_fuzz(json intent)
kar_fuzz(yaml schema_yaml)
kar_fuzz(smartos cli)
kar_fuzz(msgpack intent)
kar_fuzz(record intent netcfg)
kar_fuzz(store store_lmdb)
kar_fuzz(api agent)
kar_fuzz(http agent api_mhd)
kar_fuzz(gossip gossip)
kar_fuzz(frame gossip)
kar_fuzz(call gossip)
kar_fuzz(bindings gossip)
kar_fuzz(ballot gossip)
kar_fuzz(snapshot agent)
kar_fuzz(vni intent)
kar_fuzz(token gossip)
kar_fuzz(join gossip)
kar_fuzz(replica gossip)
kar_fuzz(handshake gossip)
kar_fuzz(datagram gossip)
kar_fuzz(lldp agent)
kar_fuzz(topology agent)
kar_fuzz(dhcp netcfg)
kar_fuzz(probe agent)
kar_fuzz(ethernet agent)
kar_fuzz(helper helper)
kar_fuzz(netlink netcfg_nl)
kar_pkg(netlink_fuzz libnl-3.0)
kar_fuzz(nftables netcfg_nl)
kar_pkg(nftables_fuzz libnl-3.0)
kar_fuzz(memif guest_driver)
kar_fuzz(vhost guest_driver)
kar_fuzz(descriptor guest_driver)
