# In scripts/test they get only what other suites leave of the processors.
set(sim_timeout 2400)
# What cluster_crypto.c replaces.
set(cluster_cheap crypto_sign_message crypto_verify crypto_dh crypto_dh_public)
# With glibc's allocator the simulations take a third longer. Sanitizers bring their own.
find_library(KAR_MIMALLOC mimalloc)
if(KAR_MIMALLOC AND NOT KAR_SANITIZE)
    set(sim_allocator ${KAR_MIMALLOC})
endif()

# sim_soak(NAME SHORT LONG COMMAND…): a test of many seeds; the word SEEDS in its command is their number.
# NAME runs SHORT seeds. NAME_long (label sim-long, scripts/test --long) runs LONG seeds.
function(sim_soak name short long)
    list(TRANSFORM ARGN REPLACE "^SEEDS$" ${short} OUTPUT_VARIABLE short_command)
    list(TRANSFORM ARGN REPLACE "^SEEDS$" ${long} OUTPUT_VARIABLE long_command)
    add_test(NAME ${name} COMMAND ${short_command})
    add_test(NAME ${name}_long COMMAND ${long_command})
    set_tests_properties(${name} PROPERTIES LABELS sim TIMEOUT ${sim_timeout})
    set_tests_properties(${name}_long PROPERTIES LABELS sim-long TIMEOUT ${sim_timeout})
endfunction()

# The random model test (model.h) but for the ground that it stands on: the fake kernel here, the
# real one in tests/netns.
add_library(model STATIC gen.c gen_hand.c model_world.c model_check.c model_addrs.c model_run.c
    model_main.c export_check.c)
target_include_directories(model PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(model PUBLIC agent)
add_executable(sim_model_test model_test.c cluster_crypto.c)
target_link_libraries(sim_model_test PRIVATE model ${sim_allocator})
foreach(f IN LISTS cluster_cheap)
    target_link_options(sim_model_test PRIVATE -Wl,--wrap=${f})
endforeach()
if(KAR_SANITIZE)
    sim_soak(sim_model_test 200 1000 sim_model_test --runs SEEDS)
    sim_soak(sim_model_routes 50 260 sim_model_test --routes --runs SEEDS)
else()
    sim_soak(sim_model_test 1000 10000 sim_model_test --runs SEEDS)
    sim_soak(sim_model_routes 300 2600 sim_model_test --routes --runs SEEDS)
endif()

# Whole agents on a simulated network (cluster.h). Some functions are wrapped by the linker: those
# that the broken variants break or the checks watch, and, for thousands of lives, what keys cost.
add_library(cluster OBJECT cluster_net.c cluster_node.c cluster_life.c cluster_backup.c cluster_check.c
    cluster_isolation.c cluster_slots.c cluster_archive.c cluster_broken.c export_check.c)
target_link_libraries(cluster PUBLIC agent)
set(cluster_wrapped member_refute intent_apply_as replay_take session_open ledger_apply
    tunnel_pair_of agent_stream_look agent_stream_forked published_compose vni_releases_wait
    ledger_permits_vni)
function(cluster_program name)
    cmake_parse_arguments(C "" "" "SOURCES;WRAP" ${ARGN})
    add_executable(${name} ${C_SOURCES})
    target_link_libraries(${name} PRIVATE cluster ${sim_allocator})
    foreach(f IN LISTS cluster_wrapped C_WRAP)
        target_link_options(${name} PRIVATE -Wl,--wrap=${f})
    endforeach()
endfunction()
cluster_program(cluster_run SOURCES cluster_crypto.c cluster_steps.c cluster_tenants.c cluster_timers.c
    cluster_run.c WRAP ${cluster_cheap} scope_render_open)
cluster_program(cluster_figures SOURCES cluster_crypto.c cluster_figures.c WRAP ${cluster_cheap})
cluster_program(cluster_liar
    SOURCES cluster_crypto.c liar_says.c liar_acts.c cluster_liar.c ../unit/gossip/mouth.c
    WRAP ${cluster_cheap} agent_removal_heard member_knows_better member_hear)
target_include_directories(cluster_liar PRIVATE ../unit/gossip)
cluster_program(cluster_story_test SOURCES cluster_story.c cluster_story_test.c)
kar_pkg(cluster_story_test cmocka)
add_test(NAME sim_cluster_story_test COMMAND cluster_story_test)
set_tests_properties(sim_cluster_story_test PROPERTIES LABELS sim TIMEOUT ${sim_timeout})
if(KAR_SANITIZE)
    sim_soak(sim_cluster 20 100 cluster_run --runs SEEDS)
    sim_soak(sim_cluster_backups 10 50 cluster_run --backups --runs SEEDS)
    sim_soak(sim_cluster_ports 4 20 cluster_run --ports --runs SEEDS)
    sim_soak(sim_cluster_tenants 2 10 cluster_run --tenants --runs SEEDS)
    sim_soak(sim_cluster_timers 4 20 cluster_run --timers --runs SEEDS)
    add_test(NAME sim_cluster_figures COMMAND cluster_figures --nodes 20)
else()
    sim_soak(sim_cluster 200 2000 cluster_run --runs SEEDS)
    sim_soak(sim_cluster_backups 50 500 cluster_run --backups --runs SEEDS)
    sim_soak(sim_cluster_ports 20 200 cluster_run --ports --runs SEEDS)
    sim_soak(sim_cluster_tenants 8 200 cluster_run --tenants --runs SEEDS)
    sim_soak(sim_cluster_tenants_compacts 4 30 cluster_run --tenants --compacts --backups --runs SEEDS)
    sim_soak(sim_cluster_timers 30 500 cluster_run --timers --runs SEEDS)
    add_test(NAME sim_cluster_figures COMMAND cluster_figures --nodes 40)
endif()
set_tests_properties(sim_cluster_figures PROPERTIES LABELS sim TIMEOUT ${sim_timeout})
# In halves, so that under ASan one processor does not end the suite alone.
sim_soak(sim_cluster_liar 25 250 cluster_liar --runs SEEDS)
sim_soak(sim_cluster_liar_more 25 250 cluster_liar --runs SEEDS --seed 251)

# That the checks notice what is broken on purpose is the same with sanitizers.
if(NOT KAR_SANITIZE)
    add_test(NAME sim_model_broken COMMAND sim_model_test --broken)
    add_test(NAME sim_cluster_broken COMMAND cluster_run --broken)
    add_test(NAME sim_cluster_liar_broken COMMAND cluster_liar --broken)
    set_tests_properties(sim_model_broken sim_cluster_broken sim_cluster_liar_broken
        PROPERTIES LABELS sim TIMEOUT ${sim_timeout})
endif()

# Old history is collected (compaction.h): in random lives, and in scenarios.
cluster_program(compaction_run
    SOURCES cluster_crypto.c ledger_world.c compaction_scenarios.c compaction_run.c
    WRAP ${cluster_cheap} compaction_fact compaction_waits cut_is_old keep_suffices remnant_encode
    ledger_dump past_digest trust_snapshot piece_is)
if(KAR_SANITIZE)
    set(compacting_lives 2 6)
else()
    set(compacting_lives 20 100)
    add_test(NAME sim_compaction_broken COMMAND compaction_run broken)
    add_test(NAME sim_compaction_many COMMAND compaction_run many 40)
    set_tests_properties(sim_compaction_broken sim_compaction_many PROPERTIES LABELS sim TIMEOUT ${sim_timeout})
endif()
sim_soak(sim_compaction ${compacting_lives} cluster_run --compacts --runs SEEDS)
sim_soak(sim_compaction_backups ${compacting_lives} cluster_run --compacts --backups --runs SEEDS)
add_test(NAME sim_compaction_scenarios COMMAND compaction_run scenarios 1)
set_tests_properties(sim_compaction_scenarios PROPERTIES LABELS sim TIMEOUT ${sim_timeout})

# Acceptors that die, leave, are restored or lost (ledger.h).
cluster_program(ledger_run
    SOURCES cluster_crypto.c ledger_world.c ledger_scenarios.c member_scenarios.c pool_scenarios.c
        ledger_run.c
    WRAP ${cluster_cheap} quorum_fact ledger_decide ledger_term agent_decides voter_incarnation_note gossip_is_barred
    agent_leave_work)
if(KAR_SANITIZE)
    sim_soak(sim_ledger_deaths 20 60 ledger_run deaths SEEDS)
    add_test(NAME sim_ledger_scenarios COMMAND ledger_run scenarios 1)
else()
    # The suite simlong has many more seeds of both.
    add_test(NAME sim_ledger_deaths COMMAND ledger_run deaths 500)
    add_test(NAME sim_ledger_scenarios COMMAND ledger_run scenarios 2)
    add_test(NAME sim_ledger_broken COMMAND ledger_run broken)
    add_test(NAME sim_ledger_cost COMMAND ledger_run cost)
    set_tests_properties(sim_ledger_broken sim_ledger_cost PROPERTIES LABELS sim TIMEOUT ${sim_timeout})
endif()
set_tests_properties(sim_ledger_deaths sim_ledger_scenarios PROPERTIES LABELS sim TIMEOUT ${sim_timeout})

# The addresses of ports, and the reserves from which nodes give them (address.h).
cluster_program(address_run
    SOURCES cluster_crypto.c ledger_world.c address_check.c address_scenarios.c address_run.c
    WRAP ${cluster_cheap} own_reserve_is_known own_reserve_change ledger_decide)
add_test(NAME sim_address_scenarios COMMAND address_run scenarios 1)
set_tests_properties(sim_address_scenarios PROPERTIES LABELS sim TIMEOUT ${sim_timeout})
if(KAR_SANITIZE)
    sim_soak(sim_address_lives 1 2 address_run lives SEEDS)
else()
    sim_soak(sim_address_lives 6 30 address_run lives SEEDS)
    add_test(NAME sim_address_broken COMMAND address_run broken)
    set_tests_properties(sim_address_broken PROPERTIES LABELS sim TIMEOUT ${sim_timeout})
endif()

# VNIs that change hands while nodes are stopped, paused, cut off or restored.
cluster_program(vni_run SOURCES cluster_crypto.c ledger_world.c vni_run.c
    WRAP ${cluster_cheap} vni_reuse_fact)
sim_soak(sim_vni_scenarios 1 10 vni_run SEEDS)

# Every action that an error or a finding offers (actions.h).
file(GLOB action_files CONFIGURE_DEPENDS actions_*.c)
cluster_program(actions_run SOURCES cluster_crypto.c ledger_world.c ${action_files} WRAP ${cluster_cheap})
target_link_libraries(actions_run PRIVATE cli)
add_test(NAME sim_actions_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/actions_test.sh $<TARGET_FILE:actions_run>)
set_tests_properties(sim_actions_test PROPERTIES LABELS sim TIMEOUT ${sim_timeout})

# Thousands of gossip instances with null ciphers (crowd.h).
add_library(crowd OBJECT crowd.c crowd_store.c crowd_crypto.c)
target_link_libraries(crowd PUBLIC gossip)
foreach(f sign_message verify digest_pieces mac hmac seal open dh_public dh)
    target_link_options(crowd INTERFACE -Wl,--wrap=crypto_${f})
endforeach()
add_executable(crowd_spread crowd_spread.c ../unit/gossip/mouth.c)
target_include_directories(crowd_spread PRIVATE ../unit/gossip)
target_link_libraries(crowd_spread PRIVATE crowd)
add_executable(crowd_load crowd_load.c)
target_link_libraries(crowd_load PRIVATE crowd)
if(KAR_SANITIZE)
    add_test(NAME sim_crowd_spread COMMAND crowd_spread 60 10)
else()
    add_test(NAME sim_crowd_spread COMMAND crowd_spread 1000 100)
    add_test(NAME sim_crowd_load COMMAND crowd_load 500)
    set_tests_properties(sim_crowd_load PROPERTIES LABELS sim TIMEOUT ${sim_timeout})
endif()
set_tests_properties(sim_crowd_spread PROPERTIES LABELS sim TIMEOUT ${sim_timeout})

add_executable(crowd_split crowd_split.c)
target_link_libraries(crowd_split PRIVATE crowd ${sim_allocator})
sim_soak(sim_crowd_split 40 200 crowd_split SEEDS) # the number is that of the nodes

# Guests move among hosts that learn by gossip (bindings_hosts.h).
add_executable(bindings_run bindings_run.c bindings_hosts.c)
target_link_libraries(bindings_run PRIVATE crowd ${sim_allocator})
foreach(f advert_put overlay_delta overlay_serve table_sweep bindings_version_heard bindings_restore
        bindings_members bindings_message)
    target_link_options(bindings_run PRIVATE -Wl,--wrap=${f})
endforeach()
if(KAR_SANITIZE)
    sim_soak(sim_bindings 25 100 bindings_run SEEDS)
else()
    sim_soak(sim_bindings 100 1000 bindings_run SEEDS)
    add_test(NAME sim_bindings_broken COMMAND bindings_run broken)
    set_tests_properties(sim_bindings_broken PROPERTIES LABELS sim TIMEOUT ${sim_timeout})
endif()

add_executable(crowd_members crowd_members.c crowd_members_model.c)
target_link_libraries(crowd_members PRIVATE crowd m ${sim_allocator})
if(KAR_SANITIZE)
    add_test(NAME sim_crowd_members COMMAND crowd_members detect 50 10)
    add_test(NAME sim_crowd_members_restart COMMAND crowd_members restart 50 25)
else()
    add_test(NAME sim_crowd_members COMMAND crowd_members detect 1000 12)
    add_test(NAME sim_crowd_members_restart COMMAND crowd_members restart 1000 1000)
endif()
set_tests_properties(sim_crowd_members sim_crowd_members_restart PROPERTIES LABELS sim TIMEOUT ${sim_timeout})

# For scripts/test --quick, which has only the dev build.
add_test(NAME sim_quick_cluster COMMAND cluster_run --runs 50)
add_test(NAME sim_quick_ledger COMMAND ledger_run deaths 100)
add_test(NAME sim_quick_model COMMAND sim_model_test --runs 200)
set_tests_properties(sim_quick_cluster sim_quick_ledger sim_quick_model
    PROPERTIES LABELS sim-quick TIMEOUT ${sim_timeout})

get_directory_property(simulations BUILDSYSTEM_TARGETS)
add_custom_target(simulations)
add_dependencies(simulations ${simulations})
