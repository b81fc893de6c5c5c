# Unit suites: one *_test.c per module, in the folder of its room.
kar_tests(${CMAKE_CURRENT_SOURCE_DIR}/unit/base base base)
kar_tests(${CMAKE_CURRENT_SOURCE_DIR}/unit/schema schema schema schema_yaml)
kar_tests(${CMAKE_CURRENT_SOURCE_DIR}/unit/store store store store_lmdb)
kar_tests(${CMAKE_CURRENT_SOURCE_DIR}/unit/intent intent intent store_lmdb)
target_link_options(intent_ballot_test PRIVATE "-Wl,--wrap=vote_sign,--wrap=vote_verify")
kar_tests(${CMAKE_CURRENT_SOURCE_DIR}/unit/rules rules rules)
kar_tests(${CMAKE_CURRENT_SOURCE_DIR}/unit/netcfg netcfg netcfg)
target_link_libraries(netcfg_removal_test PRIVATE netcfg_nl)
kar_pkg(netcfg_removal_test libnl-3.0)
kar_tests(${CMAKE_CURRENT_SOURCE_DIR}/unit/gossip gossip gossip)
foreach(t replica replica_checkpoint replica_fork replica_fragment replica_run replica_share replica_spread)
    target_sources(gossip_${t}_test PRIVATE unit/gossip/replica_lab.c unit/gossip/replica_lab_queue.c)
endforeach()
foreach(costly crypto_dh crypto_dh_public) # counted
    target_link_options(gossip_session_join_test PRIVATE "-Wl,--wrap=${costly}")
endforeach()
kar_tests(${CMAKE_CURRENT_SOURCE_DIR}/unit/vale vale vale)
add_library(guest_driver STATIC unit/switch/driver.c)
target_include_directories(guest_driver INTERFACE unit/switch)
target_link_libraries(guest_driver PUBLIC vale_switch)
kar_tests(${CMAKE_CURRENT_SOURCE_DIR}/unit/switch switch guest_driver)
target_link_libraries(switch_service_test PRIVATE karvale)
target_compile_definitions(switch_service_test PRIVATE KARD_VALE="$<TARGET_FILE:kard-vale>")
add_dependencies(switch_service_test kard-vale)
target_link_libraries(switch_cores_test PRIVATE karvale)
target_compile_definitions(switch_cores_test PRIVATE KARD_VALE="$<TARGET_FILE:kard-vale>")
add_dependencies(switch_cores_test kard-vale)
kar_tests(${CMAKE_CURRENT_SOURCE_DIR}/unit/guest guest guest_core)
kar_tests(${CMAKE_CURRENT_SOURCE_DIR}/unit/helper helper helper)
kar_tests(${CMAKE_CURRENT_SOURCE_DIR}/unit/api api api api_uv)
kar_tests(${CMAKE_CURRENT_SOURCE_DIR}/unit/agent agent agent transport)
kar_tests(${CMAKE_CURRENT_SOURCE_DIR}/unit/kard kard agent transport)
target_link_libraries(agent_guest_service_test PRIVATE guest_core)
target_link_libraries(agent_http_test PRIVATE api_mhd)
target_link_libraries(agent_named_test PRIVATE cli) # it types whole command lines
foreach(heard agent_call_answered agent_call_serve agent_fact_heard) # spoiled on the way
    target_link_options(agent_faulty_test PRIVATE "-Wl,--wrap=${heard}")
endforeach()
target_link_options(agent_published_test PRIVATE "-Wl,--wrap=object_status") # states as it likes
target_sources(agent_liar_test PRIVATE unit/gossip/mouth.c)
target_include_directories(agent_liar_test PRIVATE unit/gossip)
kar_tests(${CMAKE_CURRENT_SOURCE_DIR}/unit/cli cli cli)
# The longest ones first, so that none is left alone at the end. scripts/test --quick leaves them out.
set(slow intent_change_test intent_reload_test rules_random_test store_crash_test store_damage_test
    gossip_member_test netcfg_plan_random_test)
set_tests_properties(${slow} PROPERTIES COST 50)
set_property(TEST ${slow} APPEND PROPERTY LABELS slow)
# Those that do more without the sanitizers; the others need not run twice.
set(plain agent_memory_test store_lmdb_test store_damage_test store_full_test gossip_replica_spread_test)
foreach(t IN LISTS plain)
    set_property(TEST ${t} APPEND PROPERTY LABELS plain)
endforeach()
# Completion is tried in real shells, with the real karctl.
add_dependencies(cli_complete_test karctl)
target_compile_definitions(cli_complete_test PRIVATE KARCTL_DIR="$<TARGET_FILE_DIR:karctl>")
kar_tests(${CMAKE_CURRENT_SOURCE_DIR}/unit/lab lab vmlink_frame)
kar_tests(${CMAKE_CURRENT_SOURCE_DIR}/unit/netmap netmap vale_linux)
target_link_options(netmap_control_test PRIVATE "-Wl,--wrap=ioctl") # recorded, or replayed
target_compile_definitions(netmap_control_test PRIVATE
    RECORDING="${CMAKE_CURRENT_SOURCE_DIR}/unit/netmap/recording.txt")
# What tests in shell count with, and where the version comes from.
add_test(NAME check_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check_test.sh)
add_test(NAME version_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/version_test.sh)
set_tests_properties(check_test version_test PROPERTIES LABELS tidy TIMEOUT 30)
# The generated documents are what the table says.
add_test(NAME reference COMMAND generate_docs --check ${CMAKE_SOURCE_DIR}/docs)
set_tests_properties(reference PROPERTIES LABELS docs)
foreach(dir sim netns vm fuzz tidy)
    if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${dir}/CMakeLists.txt)
        add_subdirectory(${dir})
    endif()
endforeach()

# What a run of all suites wants of a build without the sanitizers: scripts/lib/suites.sh.
if(NOT KAR_SANITIZE)
    get_property(netns_programs DIRECTORY netns PROPERTY BUILDSYSTEM_TARGETS)
    add_custom_target(plain DEPENDS kard kard-helper kard-vale karvale-ping karctl vmlink generate_docs headers_alone installed_files
        ${plain} ${netns_programs})

    # The programs of scripts/test --quick.
    get_property(unit_programs DIRECTORY PROPERTY BUILDSYSTEM_TARGETS)
    list(FILTER unit_programs INCLUDE REGEX "_test$")
    list(REMOVE_ITEM unit_programs ${slow})
    add_custom_target(quick DEPENDS kard kard-helper kard-vale karctl generate_docs installed_files
        ${unit_programs} cluster_run ledger_run sim_model_test)
endif()

# The manual pages. Without mandoc these tests fail.
if(TARGET installed_files)
    foreach(page karctl.1 kard.8 kard-guest.8 kard-helper.8 kard-libvirt.8 kard-vale.8 kard.yaml.5)
        add_test(NAME man_${page} COMMAND mandoc -Tlint -W error ${CMAKE_BINARY_DIR}/packaging/${page})
        set_tests_properties(man_${page} PROPERTIES LABELS tidy TIMEOUT 30)
    endforeach()
endif()
