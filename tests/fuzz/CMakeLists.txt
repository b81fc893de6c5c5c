# Fuzzers of everything that reads bytes from outside.
#
# kar_fuzz(NAME ROOM…): NAME_fuzz.c, with its corpus in corpus/NAME.
#   preset fuzz   a libFuzzer binary NAME_fuzz, and a ctest fuzz_NAME (suite fuzz) that runs it for
#                 $KAR_FUZZ_SECONDS (default 600); new inputs stay in the build tree, findings too
#   otherwise     the same source under replay.c, and a ctest corpus_NAME (suite corpus) that feeds
#                 it the corpus and thousands of small mutations of it, always the same ones
function(kar_fuzz name)
    add_executable(${name}_fuzz ${name}_fuzz.c)
    target_link_libraries(${name}_fuzz PRIVATE ${ARGN})
    if(KAR_FUZZ)
        target_compile_options(${name}_fuzz PRIVATE -fsanitize=fuzzer)
        target_link_options(${name}_fuzz PRIVATE -fsanitize=fuzzer)
        # They run by the clock and need no margin, so four fit into a part.
        kar_test(fuzz_${name} SUITES fuzz SECONDS 450 BUILDS ${name}_fuzz
            COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run.sh
            $<TARGET_FILE:${name}_fuzz> ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name}
            ${CMAKE_CURRENT_BINARY_DIR}/${name})
    else()
        target_sources(${name}_fuzz PRIVATE replay.c)
        target_link_libraries(${name}_fuzz PRIVATE base)
        kar_test(corpus_${name} SUITES corpus
            COMMAND ${name}_fuzz ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name})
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
kar_fuzz(domain libvirt_domain)
kar_fuzz(cni cni)
kar_fuzz(saved_ruleset netcfg)
kar_fuzz(netlink netcfg_nl)
kar_pkg(netlink_fuzz libnl-3.0)
kar_fuzz(nftables netcfg_nl)
kar_pkg(nftables_fuzz libnl-3.0)
kar_fuzz(foreign netcfg_nl)
kar_pkg(foreign_fuzz libnl-3.0)
kar_fuzz(memif guest_driver)
kar_fuzz(vhost guest_driver)
kar_fuzz(descriptor guest_driver)
kar_fuzz(handover guest_driver vale_service)
kar_fuzz(snoop agent)
kar_fuzz(guest_dhcp guest_core)
kar_fuzz(resolv_conf guest)
kar_fuzz(guest_ra guest_core)
kar_fuzz(guest_dns guest_core)
kar_fuzz(guest_table guest_core)
if(NOT KAR_FUZZ)
    set_tests_properties(corpus_api PROPERTIES COST 30) # the longest starts first
endif()
