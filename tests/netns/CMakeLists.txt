# Tests of the adapter (C) and scripts against this machine's kernel, each in network namespaces of
# its own (kernel_lab.c, lib.sh), so they run side by side.
# tests/vm runs those of the labels vm-native, vm-cluster and vm-tenant on Debian's kernel, a VM each:
# what this machine's may lack, and crashes; with --long all of them.
set(vm_native adopt_test uplink_test model_nl kernel_attr_test kernel_look_test kernel_nl_test cli_vlan_test bond_test vale_vlan_test bond_host_test lacp_test fabric_test fields_test sigkill_test)
set(vm_cluster cluster_witness_test cluster_rules_test cluster_random_test)
# Those that do more, or are quick enough for a claim about time, without the sanitizers. The others say
# nothing there that the suite asan does not say, too.
set(plain cluster_random_test sigkill_test cluster_sigkill_test points_test model_nl busy_test install_test)
list(APPEND vm_native vale_netdev_test) # each kernel's BPF verifier has its own limits
list(APPEND vm_native link_fields_test bond_examples_test)
list(APPEND vm_native subnets_test) # pools on VLANs, bonds and loopbacks
list(APPEND vm_native carry_test) # into bonds, and under VLANs
list(APPEND vm_native rollback_link_test rebuild_test)
list(APPEND vm_native faults_test) # its labs with bonds and VLANs
list(APPEND vm_native lldp_test lldp_announce_test) # members of a bond
list(APPEND vm_native manual_test) # its examples with VLANs, bonds and loopbacks
list(APPEND vm_native dhcp_test examples_pve_test) # bonds and VLANs
list(APPEND vm_cluster encrypt_test) # WireGuard
list(APPEND vm_cluster overlay_encapsulation_test) # Geneve and GRE
# Routers and firewalls need a VRF and connection tracking in bridges. The second list runs in a VM only
# with --long.
set(vm_tenant)
set(vm_tenant_long)
list(APPEND vm_tenant_long cni_test)
list(APPEND vm_tenant firewall_test)
list(APPEND vm_tenant_long firewall_long_test)
list(APPEND vm_tenant guest_service_test)
list(APPEND vm_tenant exit_failover_test)
list(APPEND vm_tenant_long exit_test)
list(APPEND vm_tenant_long router_test)
list(APPEND vm_tenant trace_tenant_test)
function(kar_netns_labels name file)
    set(labels netns)
    if(file IN_LIST plain)
        list(APPEND labels plain)
    endif()
    if(file IN_LIST vm_native)
        list(APPEND labels vm-native)
    elseif(file IN_LIST vm_cluster)
        list(APPEND labels vm-cluster)
    elseif(file IN_LIST vm_tenant)
        list(APPEND labels vm-tenant)
    elseif(file IN_LIST vm_tenant_long)
        list(APPEND labels vm-tenant-long)
    endif()
    set_tests_properties(${name} PROPERTIES LABELS "${labels}")
endfunction()

file(GLOB netns_c_tests CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_test.c)
foreach(f IN LISTS netns_c_tests)
    get_filename_component(n ${f} NAME_WE)
    add_executable(netns_${n} ${f} kernel_lab.c)
    target_link_libraries(netns_${n} PRIVATE netcfg_nl)
    kar_pkg(netns_${n} cmocka jansson)
    add_test(NAME netns_${n} COMMAND netns_${n})
    set_tests_properties(netns_${n} PROPERTIES TIMEOUT 900)
    kar_netns_labels(netns_${n} ${n})
endforeach()

kar_pkg(netns_kernel_nl_test libnl-3.0)
kar_pkg(netns_kernel_lists_test libnl-3.0)
target_link_libraries(netns_echo_test PRIVATE transport)
kar_pkg(netns_echo_test libuv)

target_sources(netns_vale_netdev_test PRIVATE ../../bench/netdev_rig.c ../../bench/bench.c)
target_include_directories(netns_vale_netdev_test PRIVATE ../../bench)
target_link_libraries(netns_vale_netdev_test PRIVATE vale_linux)
target_compile_definitions(netns_vale_netdev_test PRIVATE KARD_VALE="$<TARGET_FILE:kard-vale>")
add_dependencies(netns_vale_netdev_test kard-vale)

# Who hears and who disturbs real kards.
if(TARGET kard)
    foreach(t hostile_test wiretap_test)
        target_sources(netns_${t} PRIVATE hostile_lab.c)
        target_link_libraries(netns_${t} PRIVATE gossip)
        set_tests_properties(netns_${t} PROPERTIES ENVIRONMENT "KARD=$<TARGET_FILE:kard>")
        add_dependencies(netns_${t} kard)
    endforeach()
    target_sources(netns_hostile_test PRIVATE hostile_guest.c)
    # What must happen within a second does not on two emulated processors that do something else.
    set_tests_properties(netns_hostile_test PROPERTIES PROCESSORS 2)
    target_link_libraries(netns_wiretap_test PRIVATE store_lmdb)
endif()

# The slow clients of web_test.sh and bench/web.sh.
add_executable(http_crowd http_crowd.c ../../bench/bench.c)
target_include_directories(http_crowd PRIVATE ../../bench)
target_link_libraries(http_crowd PRIVATE base)
kar_pkg(http_crowd gnutls)

# vale_start of lib.sh runs kard-vale through it.
add_executable(fd_store fd_store.c)
target_link_libraries(fd_store PRIVATE vale)
add_dependencies(kard-vale fd_store)

# Configures kard-guest in guest_server_test.sh.
add_executable(guest_control guest_control.c ../../src/kard/guest_service_linux.c)
target_link_libraries(guest_control PRIVATE guest)

# The random firewalls of firewall_test.sh. It is linked with nothing of kar.
add_executable(firewall_probe firewall_probe.c)
target_link_libraries(firewall_probe PRIVATE kar_flags)

# The guests of learning_test.sh.
add_executable(many_guests many_guests.c)
target_link_libraries(many_guests PRIVATE base)

# The frames of guard_test.sh and tenant_isolation.sh.
add_executable(probes probes.c)
target_link_libraries(probes PRIVATE base)

# The past of compaction_test.sh.
add_executable(netns_old_history ../../bench/old_history.c)
target_link_libraries(netns_old_history PRIVATE agent store_lmdb)

# The random model test of tests/sim on this kernel.
add_executable(netns_model_nl model_nl.c link_bytes.c kernel_lab.c)
target_link_libraries(netns_model_nl PRIVATE model netcfg_nl)
kar_pkg(netns_model_nl cmocka jansson libnl-3.0)
add_test(NAME netns_model_nl COMMAND netns_model_nl)
set_tests_properties(netns_model_nl PROPERTIES TIMEOUT 900)
kar_netns_labels(netns_model_nl model_nl)

file(GLOB netns_tests CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_test.sh)
if(KAR_SANITIZE) # nothing of the package is built then
    list(FILTER netns_tests EXCLUDE REGEX "/install_test\\.sh$")
endif()
if(NOT TARGET kard OR NOT TARGET karctl)
    return()
endif()
foreach(f IN LISTS netns_tests)
    get_filename_component(n ${f} NAME_WE)
    add_test(NAME netns_${n} COMMAND ${f})
    set_tests_properties(netns_${n} PROPERTIES TIMEOUT 1200
        ENVIRONMENT "KARD=$<TARGET_FILE:kard>;KARCTL=$<TARGET_FILE:karctl>")
    kar_netns_labels(netns_${n} ${n})
endforeach()
add_test(NAME netns_quiet_soak COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/quiet_soak.sh)
set_tests_properties(netns_quiet_soak PROPERTIES TIMEOUT 1200 LABELS soak RUN_SERIAL TRUE
    ENVIRONMENT "KARD=$<TARGET_FILE:kard>;KARCTL=$<TARGET_FILE:karctl>")
add_test(NAME netns_cni_podman COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/cni_podman.sh)
set_tests_properties(netns_cni_podman PROPERTIES TIMEOUT 1200 LABELS soak
    ENVIRONMENT "KARD=$<TARGET_FILE:kard>;KARCTL=$<TARGET_FILE:karctl>")
set_property(TEST netns_web_test APPEND PROPERTY ENVIRONMENT "KAR_WEB=${KAR_WEB}")
# karctl itself is tried here, and not replaced by a quicker one (lib.sh).
foreach(t cli_test cli_vlan_test check_test)
    # Thousands of karctls that each look for leaks at their end take longer than all else here.
    set_property(TEST netns_${t} APPEND PROPERTY ENVIRONMENT "KAR_KARCTL=;ASAN_OPTIONS=detect_leaks=0")
endforeach()
set_tests_properties(netns_upgrade_test netns_upgrade_traffic_test netns_upgrade_join_test
    netns_upgrade_confirm_test netns_api_token_test PROPERTIES SKIP_RETURN_CODE 77 COST 300)
set_tests_properties(netns_bond_examples_test netns_rollback_link_test netns_faults_test
    PROPERTIES SKIP_RETURN_CODE 77)
set_tests_properties(netns_guest_service_test PROPERTIES SKIP_RETURN_CODE 77)
set_tests_properties(netns_trace_tenant_test PROPERTIES SKIP_RETURN_CODE 77)
set_tests_properties(netns_exit_test netns_exit_failover_test PROPERTIES SKIP_RETURN_CODE 77)
# The long ones first, so that none is left waiting alone at the end.
set_tests_properties(netns_uplink_test netns_health_test netns_cluster_rules_test PROPERTIES COST 50)
# Who is busy is to be suspected for its own work only, not for that of a test beside it.
set_tests_properties(netns_busy_test PROPERTIES RUN_SERIAL TRUE)
# The longest ones first, so that none is left alone at the end.
set_tests_properties(netns_cluster_random_test netns_faults_test PROPERTIES COST 300)
foreach(t cluster_rules cluster_sigkill cluster_witness fields hostile lab points sigkill)
    set_tests_properties(netns_${t}_test PROPERTIES COST 100)
endforeach()
