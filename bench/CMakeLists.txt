# Benchmarks (release build): each runs the peer and us in one run and prints a ratio.
if(TARGET kard AND TARGET karctl)
    add_executable(bench_cli cli.c bench.c)
    target_link_libraries(bench_cli PRIVATE base)
    target_compile_definitions(bench_cli PRIVATE
        KARCTL="$<TARGET_FILE:karctl>" KARD="$<TARGET_FILE:kard>")
    add_dependencies(bench_cli karctl kard)

    add_executable(bench_gossip gossip.c gossip_rig.c gossip_kard.c gossip_serf.c bench.c)
    target_link_libraries(bench_gossip PRIVATE intent)
    target_compile_definitions(bench_gossip PRIVATE KARD="$<TARGET_FILE:kard>")
    add_dependencies(bench_gossip kard)

    add_executable(bench_apply apply.c bench.c)
    target_link_libraries(bench_apply PRIVATE intent)
    target_compile_definitions(bench_apply PRIVATE
        KARCTL="$<TARGET_FILE:karctl>" KARD="$<TARGET_FILE:kard>")
    add_dependencies(bench_apply karctl kard)

    add_executable(bench_old_history old_history.c)
    target_link_libraries(bench_old_history PRIVATE agent store_lmdb)
    add_executable(bench_compaction compaction.c bench.c)
    target_link_libraries(bench_compaction PRIVATE schema)
    target_compile_definitions(bench_compaction PRIVATE KARCTL="$<TARGET_FILE:karctl>"
        KARD="$<TARGET_FILE:kard>" OLD_HISTORY="$<TARGET_FILE:bench_old_history>")
    add_dependencies(bench_compaction karctl kard bench_old_history)

    add_executable(bench_agent agent.c agent_busy.c bench.c)
    target_link_libraries(bench_agent PRIVATE agent netcfg_nl)
    target_compile_definitions(bench_agent PRIVATE
        KARCTL="$<TARGET_FILE:karctl>" KARD="$<TARGET_FILE:kard>")
    add_dependencies(bench_agent karctl kard)

    foreach(bench newcomer large)
        add_executable(bench_${bench} ${bench}.c large_rig.c large_past.c bench.c)
        target_link_libraries(bench_${bench} PRIVATE agent store_lmdb)
        target_compile_definitions(bench_${bench} PRIVATE
            KARCTL="$<TARGET_FILE:karctl>" KARD="$<TARGET_FILE:kard>")
        add_dependencies(bench_${bench} karctl kard)
    endforeach()
endif()

add_executable(bench_vale_netdev vale_netdev.c netdev_rig.c bench.c)
target_link_libraries(bench_vale_netdev PRIVATE vale_linux)
target_compile_definitions(bench_vale_netdev PRIVATE KARD_VALE="$<TARGET_FILE:kard-vale>")
add_dependencies(bench_vale_netdev kard-vale)

add_executable(bench_vale vale.c vale_floor.c vale_latency.c vale_load.c vale_rig.c vale_virtio.c
    bench.c)
target_link_libraries(bench_vale PRIVATE vale karvale)
target_compile_definitions(bench_vale PRIVATE KARD_VALE="$<TARGET_FILE:kard-vale>")
add_dependencies(bench_vale kard-vale)

add_executable(bench_vale_upgrade vale_upgrade.c bench.c)
target_link_libraries(bench_vale_upgrade PRIVATE vale karvale)
target_compile_definitions(bench_vale_upgrade PRIVATE KARD_VALE="$<TARGET_FILE:kard-vale>")
add_dependencies(bench_vale_upgrade kard-vale)

add_executable(bench_crowd crowd.c large_past.c)
target_link_libraries(bench_crowd PRIVATE agent store_lmdb)

add_executable(bench_projects projects.c bench.c)
target_link_libraries(bench_projects PRIVATE agent)
target_include_directories(bench_projects PRIVATE ${CMAKE_SOURCE_DIR}/tests/unit/agent)

add_executable(bench_evpn evpn.c ../src/kard/learning_message.c)
target_link_libraries(bench_evpn PRIVATE netlink)

add_executable(bench_packets packets.c bench.c)
target_link_libraries(bench_packets PRIVATE base)

add_executable(bench_kernel kernel.c)
target_link_libraries(bench_kernel PRIVATE netcfg_nl)

if(TARGET plain) # so that their warnings are seen
    get_property(benches DIRECTORY PROPERTY BUILDSYSTEM_TARGETS)
    add_dependencies(plain ${benches})
endif()
